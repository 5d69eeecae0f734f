# Limits in seconds: those of the reference plan, plus what your timers and fence delays add.
# Write what you promise instead. `quorate twin` keeps this file once you have edited it.
# `hit` is the VM on the failed node, `bystander` one on the other. `kvm` holds in emulation, too.
kvm:
  power_cut:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
      redundant_again_s: 70
      phases:
        membership_s: 10
        fenced_s: 20
        promoted_s: 5
        started_s: 3
        answer_s: 6
    bystander:
      writes:
        longest_s: 31
  isolation:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
      phases:
        membership_s: 10
        fenced_s: 20
        promoted_s: 5
        started_s: 3
        answer_s: 6
    bystander:
      writes:
        longest_s: 31
  full_disk:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
    bystander:
      writes:
        longest_s: 31
  flapping_node:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
        further_s: 33
    bystander:
      writes:
        longest_s: 31
        further_s: 33
  starved_node:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
      redundant_again_s: 70
      phases:
        membership_s: 10
        fenced_s: 20
        promoted_s: 5
        started_s: 3
        answer_s: 6
    bystander:
      writes:
        longest_s: 31
  lost_daemon:
    hit:
      reads:
        longest_s: 39
      writes:
        longest_s: 41
    bystander:
      writes:
        longest_s: 31
  fence_retry:
    hit:
      reads:
        longest_s: 110
      writes:
        longest_s: 115
    bystander:
      writes:
        longest_s: 80
  lost_disk:
    hit:
      reads:
        longest_s: 48
      writes:
        longest_s: 50
  guest_crash:
    hit:
      reads:
        longest_s: 43
      writes:
        longest_s: 44
  lan_loss:
    hit:
      reads:
        longest_s: 78
      writes:
        longest_s: 80
  stalled_disk:
    hit:
      writes:
        longest_s: 35
  replication_loss:
    hit:
      writes:
        longest_s: 12
  unsteady_link:
    hit:
      writes:
        longest_s: 12
  lossy_link:
    hit:
      writes:
        longest_s: 32
  unaffected:
    writes:
      longest_s: 3
  short_freeze:
    hit:
      writes:
        longest_s: 6
  planned_move:
    hit:
      writes:
        longest_s: 22
      reads:
        longest_s: 20
  live_migration:
    hit:
      writes:
        longest_s: 5
