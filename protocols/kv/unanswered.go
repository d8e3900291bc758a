package kv

import (
	"lightcone/protocols/internal/unread"
	"lightcone/sim"
)

// source is a server and a key that is read through it.
type source struct {
	server sim.NodeID
	key    string
}

// unansweredGets has the IDs of the gets that a client has sent to a source since it last received the result of one.
type unansweredGets struct {
	first, latest uint64
}

// sendRequest sends a request. It marks the request if that server's result of the previous get of the key is missing.
func (c *Client) sendRequest(env *sim.Env, to sim.NodeID, q Request) {
	if q.Register {
		env.Send(to, q)
		return
	}
	at := source{to, q.Op.Key}
	gets, isMissing := c.unanswered[at]
	isOnlyARetry := gets.first == q.ID && gets.latest == q.ID
	if isMissing && !isOnlyARetry {
		unread.Set(&q)
	}
	if q.Op.Kind == Get {
		if !isMissing {
			gets.first = q.ID
		}
		gets.latest = max(gets.latest, q.ID)
		c.unanswered[at] = gets
	}
	env.Send(to, q)
}

// markAnswered records that the result of a request has arrived.
func (c *Client) markAnswered(at source, id uint64) {
	if c.unanswered[at].latest == id {
		delete(c.unanswered, at)
	}
}
