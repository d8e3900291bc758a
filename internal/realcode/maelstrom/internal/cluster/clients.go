package cluster

import (
	"slices"
	"strconv"
	"time"

	"lightcone/sim"
)

// clients is the process that hosts all clients. The times and values of the operations depend only on the seed, so
// removing some of them leaves the others as they were.
type clients struct {
	*State
	workload *Workload
	all      []*client
	rand     sim.Rand
	generate func() operation
	number   uint64   // of the next operation
	waiting  *planned // an operation that is due, but has no free client yet
}

// planned is an operation of the workload, and the client that starts it if that client is free.
type planned struct {
	operation
	number uint64
	client int
}

// The timers of the clients, besides resume and a *client, whose request has timed out.
type (
	nextOperation struct{}
	finalPhase    struct{}
)

func (nextOperation) String() string { return "next operation" }
func (finalPhase) String() string    { return "final operations" }

func (cs *clients) Init(env *sim.Env) {
	cs.rand = sim.NewRand(cs.seed, sim.ForStudy, forOperations)
	cs.generate = cs.workload.generator(&cs.Config, &cs.rand)
	for i := range cs.Clients {
		cs.all = append(cs.all, &client{host: cs.State, perform: cs.workload.perform, process: i, name: "c" + strconv.Itoa(i+1), node: sim.NodeID(i % cs.Nodes), op: -1})
	}
	cs.schedule(env)
}

// schedule sets the timer for the next operation or, after the last one, for the final phase. As in Jepsen, the gaps
// between operations are uniformly distributed.
func (cs *clients) schedule(env *sim.Env) {
	left := cs.Limit - env.Elapsed()
	if gap := 2 * float64(time.Second) / cs.Rate * cs.rand.Float64(); gap < float64(left) {
		env.After(time.Duration(gap), nextOperation{})
	} else if cs.workload.final != nil {
		env.After(left+recovery, finalPhase{})
	} else {
		env.After(left, finalPhase{})
	}
}

func (cs *clients) Timeout(env *sim.Env, tag any) {
	for _, c := range cs.all {
		c.env = env
	}
	switch tag := tag.(type) {
	case nextOperation:
		p := &planned{cs.generate(), cs.number, cs.rand.IntN(cs.Clients)}
		if _, wanted := slices.BinarySearch(cs.Only, cs.number); cs.waiting == nil && (wanted || cs.Only == nil) {
			cs.waiting = p
		}
		cs.number++
		cs.schedule(env)
	case finalPhase:
		if !cs.initialized() { // a node that never responds must be reported
			env.After(time.Second, finalPhase{})
			break
		}
		cs.final, cs.waiting = true, nil
		for _, c := range cs.all {
			if cs.workload.final != nil && c.op < 0 {
				cs.workload.final(c)
			}
		}
	case resume:
		tag.then()
	case *client:
		tag.abandon(0, "no response")
	}
	cs.proceed(env)
}

func (cs *clients) Receive(env *sim.Env, from sim.NodeID, message sim.Message) {
	m := message.(*Message)
	if i, _ := strconv.Atoi(m.Dest[1:]); i >= 1 && i <= len(cs.all) {
		cs.all[i-1].env = env
		cs.all[i-1].receive(from, m)
		cs.proceed(env)
	}
}

func (cs *clients) initialized() bool { return !slices.Contains(cs.ready, false) }

// proceed starts the waiting operation if it can, and notices the end of the test.
func (cs *clients) proceed(env *sim.Env) {
	if p := cs.waiting; p != nil && cs.initialized() && env.Elapsed() < cs.Limit {
		for i := range cs.all {
			if c := cs.all[(p.client+i)%len(cs.all)]; c.op < 0 {
				c.env, cs.waiting, cs.Started = env, nil, append(cs.Started, p.number)
				c.start(p.operation, nil)
				break
			}
		}
	}
	cs.finished = cs.finished || cs.final && !slices.ContainsFunc(cs.all, func(c *client) bool { return c.op >= 0 || c.sleeping })
}
