// Package queueing computes steady-state results from queueing theory for servers, load balancers, networks and caches.
//
//	MMC               c servers with exponential service times and a finite or infinite queue: wait, loss, quantiles
//	MG1               one server with any service time distribution: wait, quantiles
//	Choices           joining the shortest of d queues among many
//	TTLHits, LRUHits  cache hit ratios
//
// Arrivals are Poisson, service times are independent, and queues are FIFO. Rates and times may use any unit, as long
// as it is the same one. An unstable queue has waits of +Inf, and invalid parameters, such as a negative rate, give
// NaN. Nothing is simulated, and results are the same on every platform.
//
// Section numbers refer to Kleinrock, Queueing Systems, volume 1 (1975), unless another source is named.
package queueing
