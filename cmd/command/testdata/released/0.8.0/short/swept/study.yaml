protocol: quorum
nodes: 3
duration: 1m
network: lan
timers: auto
clients: 3
