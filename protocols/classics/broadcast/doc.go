// Package broadcast holds what the four broadcast protocols share: the application on top, and the properties of V.
// Hadzilacos and S. Toueg, A modular approach to fault-tolerant broadcasts and related problems, Cornell TR 94-1425,
// 1994.
//
// Each protocol is a [Layer] on top of the previous one: reliable, fifo, causal, total. The properties look only at
// what the application broadcast and delivered, not at the layers' sequence numbers and vectors.
package broadcast
