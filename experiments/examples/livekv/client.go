package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/live"
)

// client executes operations exactly once, at whichever server leads.
type client struct {
	*live.Client
	leader   atomic.Int32 // a guess
	lastID   atomic.Uint64
	sessions chan kv.Token // those that are free; one that is zero has yet to be opened
}

// concurrency is the number of operations in flight. A session has only one at a time.
const concurrency = 64

func dial(cfg live.Config) (*client, error) {
	peers, err := live.Dial(cfg)
	if err != nil {
		return nil, err
	}
	c := &client{Client: peers, sessions: make(chan kv.Token, concurrency)}
	c.lastID.Store(rand.Uint64() >> 1) // a late response to an earlier process must not match
	for range concurrency {
		c.sessions <- kv.Token{}
	}
	return c, nil
}

// do returns an error if it cannot tell whether the operation has taken effect.
func (c *client) do(ctx context.Context, op kv.Op) (kv.Result, error) {
	var token kv.Token
	select {
	case token = <-c.sessions:
		defer func() { c.sessions <- token }()
	case <-ctx.Done():
		return kv.Result{}, ctx.Err()
	}
	if token.Session == 0 {
		opened, err := c.retry(ctx, kv.Request{Register: true})
		if err != nil {
			return kv.Result{}, err
		}
		token.Session = opened.Session
	}
	token.Serial++
	reply, err := c.retry(ctx, kv.Request{Token: token, Op: op})
	if reply.Status == kv.Expired {
		token = kv.Token{}
		return kv.Result{}, errors.New("the session is unknown")
	}
	return reply.Result, err
}

const (
	attemptTimeout = 500 * time.Millisecond
	electionPause  = 20 * time.Millisecond
)

// retry sends a request until a server has decided it. The token of a session makes that safe.
func (c *client) retry(ctx context.Context, request kv.Request) (kv.Reply, error) {
	request.ID = c.lastID.Add(1)
	isReply := func(m sim.Message) bool {
		reply, ok := m.(kv.Reply)
		return ok && reply.ID == request.ID
	}
	for ctx.Err() == nil {
		to := c.leader.Load()
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		m, err := c.Call(attempt, sim.NodeID(to), request, isReply)
		cancel()
		reply, _ := m.(kv.Reply)
		if err == nil && (reply.Status == kv.OK || reply.Status == kv.Expired) {
			return reply, nil
		}
		next := (to + 1) % servers
		if reply.Status == kv.NotLeader && reply.Leader != sim.Nobody {
			next = int32(reply.Leader)
		}
		c.leader.CompareAndSwap(to, next)
		time.Sleep(electionPause)
	}
	return kv.Reply{}, ctx.Err()
}
