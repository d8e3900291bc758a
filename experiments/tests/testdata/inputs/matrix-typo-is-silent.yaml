# The first row of the matrix has a typo, which leaves west without a time to itself.
protocol: quorum
params: {write: 3, timeout: 5s}
regions: [west, central, east]
duration: 20s
network:
  matrix: |
    from,to,ms
    west,west.,5
    west,central,45
    west,east,65
    central,east,25
clients: {count: 1, near: true, regions: [west], timeout: 5s, workload: {mix: {put: 1}}}
