package hunt

// This file has an operation for each method of RawNode that an operator or a transport may call.

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"lightcone/sim"
)

func (n *node) operations() []operation {
	return []operation{
		{name: "compact", do: n.compact},
		{name: "campaign", do: func() { _ = n.raw.Campaign() }},
		{name: "forget-leader", do: func() { _ = n.raw.ForgetLeader() }},
		{name: "transfer", when: n.knowsLeader, doWith: func(to sim.NodeID) { n.raw.TransferLeader(raftID(to)) }},
		{name: "report-unreachable", when: n.leads, doWith: n.reportUnreachable},
		{name: "add-voter", when: n.leads, doWith: n.proposing(pb.ConfChangeAddNode)},
		{name: "add-learner", when: n.leads, doWith: n.proposing(pb.ConfChangeAddLearnerNode)},
		{name: "remove", when: n.leads, doWith: n.proposing(pb.ConfChangeRemoveNode)},
		{name: "replace", when: n.leads, doWith: n.replace},
		{name: "leave-joint", when: n.leads, do: func() { n.proposeChange(&pb.ConfChangeV2{}) }},
	}
}

func (n *node) knowsLeader() bool { return n.raw.BasicStatus().Lead != raft.None }

func (n *node) reportUnreachable(peer sim.NodeID) {
	if peer != n.env.ID() {
		n.raw.ReportUnreachable(raftID(peer))
	}
}

// proposing returns the operation for a change of one node. Adding a learner as a voter promotes it, and the reverse demotes.
func (n *node) proposing(kind pb.ConfChangeType) func(sim.NodeID) {
	return func(id sim.NodeID) { n.proposeChange(&pb.ConfChange{Type: &kind, NodeId: new(raftID(id))}) }
}

// replace makes a random other node a voter in place of one, through a joint configuration.
func (n *node) replace(old sim.NodeID) {
	servers := n.env.Servers()
	successor := sim.NodeID((int(old) + 1 + n.env.Rand().IntN(servers-1)) % servers)
	fate := sim.OneOf(n.env, "a replaced node gets", pb.ConfChangeRemoveNode, pb.ConfChangeAddLearnerNode)
	n.proposeChange(&pb.ConfChangeV2{
		Transition: new(sim.OneOf(n.env, "Transition", pb.ConfChangeTransitionAuto, pb.ConfChangeTransitionJointExplicit)),
		Changes: []*pb.ConfChangeSingle{
			{Type: pb.ConfChangeAddNode.Enum(), NodeId: new(raftID(successor))},
			{Type: &fate, NodeId: new(raftID(old))},
		},
	})
}

func (n *node) proposeChange(change pb.ConfChangeI) {
	unseatsLeader := func(c *pb.ConfChangeSingle) bool {
		return c.GetNodeId() == raftID(n.env.ID()) && c.GetType() != pb.ConfChangeAddNode
	}
	if n.mustProgress && slices.ContainsFunc(change.AsV2().GetChanges(), unseatsLeader) {
		return // it can block all later elections; see README.md
	}
	// A leader drops a change while another is pending, so its state machine is the one that this change will meet.
	if n.machine.allows(change.AsV2()) {
		_ = n.raw.ProposeConfChange(change)
	}
}

// allows reports whether a change keeps three voters, as the library recommends, and uses no ID again.
func (m *machine) allows(change *pb.ConfChangeV2) bool {
	voters := slices.Clone(m.config.GetVoters())
	for _, c := range change.GetChanges() {
		id := c.GetNodeId()
		removesStranger := c.GetType() == pb.ConfChangeRemoveNode && !slices.Contains(m.members(), id)
		if removesStranger || m.data.Removed&(1<<id) != 0 {
			return false
		}
		voters = slices.DeleteFunc(voters, func(voter uint64) bool { return voter == id })
		if c.GetType() == pb.ConfChangeAddNode {
			voters = append(voters, id)
		}
	}
	return len(voters) >= 3
}

// reconfigure applies a change of membership, and describes the result.
func (n *node) reconfigure(e *pb.Entry) string {
	var change pb.ConfChangeI = &pb.ConfChangeV2{}
	if e.GetType() == pb.EntryConfChange {
		change = &pb.ConfChange{}
	}
	must(proto.Unmarshal(e.GetData(), change.(proto.Message)))
	for _, c := range change.AsV2().GetChanges() {
		if c.GetType() == pb.ConfChangeRemoveNode {
			n.machine.data.Removed |= 1 << c.GetNodeId()
		}
	}
	n.machine.config = n.raw.ApplyConfChange(change)
	return raft.DescribeConfState(n.machine.config)
}

func (m *machine) members() []uint64 {
	return slices.Concat(m.config.GetVoters(), m.config.GetVotersOutgoing(), m.config.GetLearners())
}

func (n *node) members() (ids []sim.NodeID) {
	for _, id := range n.machine.members() {
		ids = append(ids, nodeID(id))
	}
	return ids
}
