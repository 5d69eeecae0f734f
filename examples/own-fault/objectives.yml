# What a backup may cost, with hardware virtualization (kvm) and in emulation (tcg).
kvm:
  own:
    backup:
      hit:
        reads: {longest_s: 2, further: 2, further_s: 2}
        writes: {longest_s: 5, further: 2, further_s: 5}
        lost_writes: 0
tcg:
  own:
    backup:
      hit:
        reads: {longest_s: 5, further: 2, further_s: 5}
        writes: {longest_s: 20, further: 2, further_s: 20}
        lost_writes: 0
