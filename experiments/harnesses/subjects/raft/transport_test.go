package raft

import (
	"io"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// transport is the library's TCP transport, with checks that replication does not get stuck.
type transport struct {
	*raft.NetworkTransport
	node *node
}

func (n *node) listen() (transport, error) {
	options := &raft.NetworkTransportConfig{MaxPool: n.pool, Timeout: n.rpcTimeout}
	setField(options, "MaxRPCsInFlight", n.inFlight)
	t, err := raft.NewTCPTransportWithConfig(":7000", net.TCPAddrFromAddrPort(endpoint(n.id)), options)
	return transport{t, n}, err
}

// SetHeartbeatHandler ignores the handler in some runs, which the Transport interface allows. Heartbeats then go
// through the main loop.
func (t transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	if t.node.fastPath {
		t.NetworkTransport.SetHeartbeatHandler(handler)
	}
}

func (t transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, target, req, resp)
	if err == nil && !resp.Success && resp.Term == req.Term {
		t.rejected()
	}
	return err
}

func (t transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	err := t.NetworkTransport.InstallSnapshot(id, target, req, resp, data)
	if !resp.Success {
		t.rejected()
	}
	return err
}

// rejected notes that a follower has refused the leader's entries or snapshot, if the faults ended long ago.
func (t transport) rejected() {
	if clustertest.Now() > t.node.faultsEnd()+sim.Time(t.node.recoveryLimit()/2) {
		t.node.rejecting.Store(true)
	}
}

func (t transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	return pipeline{p, t.node, id}, nil
}

type pipeline struct {
	raft.AppendPipeline
	node *node
	peer raft.ServerID
}

// AppendEntries checks that a send respects the transport's timeout. Its limit is shorter than that of the calls that
// would wait for it.
func (p pipeline) AppendEntries(req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	limit := p.node.quorumLimit() - p.node.recoveryLimit()/2
	defer time.AfterFunc(limit, func() {
		p.node.fail(pipelineSends, "a send to %s is still blocked after %v, with a timeout of %v", p.peer, limit.Round(time.Millisecond), p.node.rpcTimeout)
	}).Stop()
	return p.AppendPipeline.AppendEntries(req, resp)
}
