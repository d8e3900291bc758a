# The further cases of stress, which follow the triggers of public incidents. To add a case, add it here.
#
# The faults are those of a scenario, with two additions:
#
# - A number under at, for, every or stagger counts the protocol's longest timeout or lease. The default for at is 0, which is
#   the start of the case.
# - $leader is the server that leads at the start of the case, or the first one if the store has no leader. $follower is another
#   replica, and $followers is a list of up to three. $leader-site and $other-site include their clients, and each other site takes
#   its turn. A deployment that lacks one of these skips the cases that name it.
leader-disk-hangs:
  about: The leader's disk finishes no write.
  faults: [{kind: disk-full, node: $leader}]
leader-disk-slow:
  about: The leader's disk is 100 times slower.
  faults: [{kind: disk-slow, node: $leader, factor: 100}]
follower-disk-slow:
  about: A follower's disk is 100 times slower.
  faults: [{kind: disk-slow, node: $follower, factor: 100}]
leader-cannot-receive:
  about: The leader can send to the other servers, but receives nothing from them.
  faults: [{kind: deafen, node: $leader}]
follower-cannot-receive:
  about: A follower can send to the other servers, but receives nothing from them.
  faults: [{kind: deafen, node: $follower}]
follower-links-flap:
  about: A follower's links to the other servers go down and up again and again.
  faults: [{kind: isolate, node: $follower, for: 2, every: 4}]
site-link-cut:
  about: The link between the leader's site and one other site is cut, for each other site in turn.
  faults: [{kind: partition, from: [$leader-site], to: [$other-site]}]
site-returns:
  about: The leader's site is cut off, and returns.
  faults: [{partition: $leader-site, for: 8}]
successor-fails:
  about: The leader fails, then its successor, and only the first returns.
  faults:
    - {kind: crash, node: $leader, for: 12}
    - {kind: crash, node: leader, at: 5}
crash-in-rolling-restart:
  about: The leader fails while the followers restart one after another.
  faults:
    - {kind: crash, nodes: $followers, for: 9, stagger: 13}
    - {kind: crash, node: $leader, at: 2}
