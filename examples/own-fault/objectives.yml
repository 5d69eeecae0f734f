# What a backup may cost.
own:
  backup:
    hit:
      reads: {longest_s: 2, further: 2, further_s: 2}
      writes: {longest_s: 5, further: 2, further_s: 5}
      lost_writes: 0
