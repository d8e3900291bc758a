services:
  s0: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s1, s2, s3]]}
  s1: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s4, s5, s6]]}
  s2: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s7, s8, s9]]}
  s3: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s10, s11, s12]]}
  s4: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s13, s14, s15]]}
  s5: {workers: 8, time: exponential(mean=2ms), calls: [at-once: [s16, s17, s18]]}
  s6: {workers: 8, time: exponential(mean=2ms), calls: [s19]}
  s7: {workers: 8, time: exponential(mean=2ms)}
  s8: {workers: 8, time: exponential(mean=2ms)}
  s9: {workers: 8, time: exponential(mean=2ms)}
  s10: {workers: 8, time: exponential(mean=2ms)}
  s11: {workers: 8, time: exponential(mean=2ms)}
  s12: {workers: 8, time: exponential(mean=2ms)}
  s13: {workers: 8, time: exponential(mean=2ms)}
  s14: {workers: 8, time: exponential(mean=2ms)}
  s15: {workers: 8, time: exponential(mean=2ms)}
  s16: {workers: 8, time: exponential(mean=2ms)}
  s17: {workers: 8, time: exponential(mean=2ms)}
  s18: {workers: 8, time: exponential(mean=2ms)}
  s19: {workers: 8, time: exponential(mean=2ms)}
clients: {workload: {loop: open, rate: 200/s, keys: {count: 1}, mix: {get: 1}, operations: 500000}}
network: {latency: 1ms}
