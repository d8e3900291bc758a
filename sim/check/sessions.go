package check

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// sessions is the session order: an operation follows the same client's operations that returned before it was invoked.
// A client with concurrent operations has several chains, each of which is sequential.
type sessions struct {
	h       History
	clients [][]int32 // the chains of each client; clients are in order of first operation
	chains  [][]int32 // the operations of each chain, in order
	client  []int32   // the client of each operation; noOp if it is in no session
	chain   []int32   // the chain of each operation
	place   []int32   // each operation's index in its chain
	first   int32     // the last operation of initialClient, which precedes all others; noOp if none
}

// newSessions orders the operations for which in is true.
func newSessions(h History, in []bool) *sessions {
	s := &sessions{h: h, client: make([]int32, len(h)), chain: make([]int32, len(h)), place: make([]int32, len(h)), first: noOp}
	number := map[int]int32{}
	for i := range h {
		s.client[i], s.chain[i] = noOp, noOp
		if !in[i] {
			continue
		}
		c, ok := number[h[i].Client]
		if !ok {
			c = int32(len(s.clients))
			number[h[i].Client] = c
			s.clients = append(s.clients, nil)
		}
		s.client[i] = c
		s.append(c, int32(i))
		if h[i].Client == initialClient {
			s.first = int32(i)
		}
	}
	return s
}

// append adds operation i to the first of its client's chains (sequences of non-overlapping operations) whose last
// operation has returned. It starts a new chain if there is none.
func (s *sessions) append(client, i int32) {
	at := slices.IndexFunc(s.clients[client], func(c int32) bool {
		ops := s.chains[c]
		return s.h[ops[len(ops)-1]].Return <= s.h[i].Invoke
	})
	if at < 0 {
		at = len(s.clients[client])
		s.clients[client] = append(s.clients[client], int32(len(s.chains)))
		s.chains = append(s.chains, nil)
	}
	c := s.clients[client][at]
	s.chain[i], s.place[i] = c, int32(len(s.chains[c]))
	s.chains[c] = append(s.chains[c], i)
}

// before appends to dst the immediate predecessors of operation i in session order: the last earlier operation in each
// of its client's chains (sequences of non-overlapping operations). The first operation of a chain also follows the
// initial writes.
func (s *sessions) before(i int32, dst []int32) []int32 {
	for _, c := range s.clients[s.client[i]] {
		ops := s.chains[c]
		n := int(s.place[i])
		if c != s.chain[i] {
			n, _ = slices.BinarySearchFunc(ops, i, func(o, i int32) int {
				if o < i && s.h[o].Return <= s.h[i].Invoke {
					return -1
				}
				return 1
			})
		}
		if n > 0 {
			dst = append(dst, ops[n-1])
		}
	}
	if s.first != noOp && s.place[i] == 0 && s.h[i].Client != initialClient {
		dst = append(dst, s.first)
	}
	return dst
}

// moment is an invocation or a response in a session.
type moment struct {
	op       int32
	response bool
}

// walk returns the invocations and responses of a client's session in order.
func (s *sessions) walk(client int) []moment {
	var ops []int32
	for _, c := range s.clients[client] {
		ops = append(ops, s.chains[c]...)
	}
	slices.Sort(ops)
	var w []moment
	ends := slices.Clone(ops)
	slices.SortStableFunc(ends, func(a, b int32) int {
		return cmp.Or(compareTime(s.h[a].Return, s.h[b].Return), cmp.Compare(a, b))
	})
	for _, i := range ops {
		for len(ends) > 0 && ends[0] < i && s.h[ends[0]].Return <= s.h[i].Invoke {
			w = append(w, moment{ends[0], true})
			ends = ends[1:]
		}
		w = append(w, moment{i, false})
	}
	for _, i := range ends {
		if s.h[i].Return != sim.Never {
			w = append(w, moment{i, true})
		}
	}
	return w
}
