package main

import (
	"fmt"
	"math/rand/v2"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
)

// cluster is the state of a test of the whole API.
type cluster struct {
	*history
	load            *workload
	members         []*member
	asksForProgress bool // whether watches request progress notifications

	hashesMu sync.Mutex
	hashes   map[window]claim[uint32]

	reconfiguring sync.Mutex
}

// member is a client that talks to only one member, so that a violation can name it.
type member struct {
	*clientv3.Client
	address string
}

func newCluster(addresses []string) *cluster {
	c := &cluster{history: newHistory(), load: &workload{}, hashes: map[window]claim[uint32]{}}
	for _, address := range addresses {
		client := connectWith([]string{address}, grpc.WithChainUnaryInterceptor(c.interceptor(address)))
		c.members = append(c.members, &member{client, address})
	}
	return c
}

// randomMember returns a connected member, or nil. Requests to the others would only add unknown outcomes.
func (c *cluster) randomMember() *member {
	for _, i := range rand.Perm(len(c.members)) {
		conn := c.members[i].ActiveConnection()
		if conn.GetState() == connectivity.Ready {
			return c.members[i]
		}
		conn.Connect()
	}
	return nil
}

// newValue returns a value that no other request writes.
func (c *cluster) newValue() string { return fmt.Sprint(c.load.lastID.Add(1)) }
