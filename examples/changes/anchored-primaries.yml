# A stopped guest has no stickiness. Its anchor starts before the promotion, and has one.
title: A resource that does nothing keeps each primary in place while its guest is stopped
arbitrator: |
  for guest in web shop; do
    cibadmin --create --scope resources --xml-text \
      "<primitive id='$guest-anchor' class='ocf' provider='pacemaker' type='Dummy'/>"
    cibadmin --create --scope constraints --xml-text \
      "<rsc_colocation id='$guest-anchor-on-primary' rsc='$guest-anchor' score='INFINITY'
         with-rsc='drbd-$guest-clone' with-rsc-role='Promoted'/>"
  done
