# With this timeout, a slower fence device never succeeds. To see that, run the gate with
# suites/fencing -k slow_fence_device
title: Pacemaker gives up after 20 s if a fence device has not answered
plan:
  timings: {kvm: {stonith_timeout_s: 20}}
