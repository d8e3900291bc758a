package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// This file has an operator's requests. None of them may change what clients see.

func (c *cluster) compact(ctx context.Context, m *member) {
	revision := c.recentRevision()
	c.willCompact(revision)
	var options []clientv3.CompactOption
	if pick(false, true) {
		options = append(options, clientv3.WithCompactPhysical())
	}
	_, _ = m.Compact(ctx, revision, options...)
}

func (c *cluster) defragment(ctx context.Context, m *member) {
	_, _ = m.maintenance().Defragment(ctx, &pb.DefragmentRequest{})
}

// maintenance uses the member's connection, whereas the client library would open one for each request.
func (m *member) maintenance() pb.MaintenanceClient {
	return pb.NewMaintenanceClient(m.ActiveConnection())
}

// window is the part of the history that a hash covers.
type window struct{ compacted, revision int64 }

func (w window) String() string {
	return fmt.Sprintf("the hash of revisions %d to %d", w.compacted, w.revision)
}

func (c *cluster) compareHashes(ctx context.Context, _ *member) {
	revision := c.recentRevision()
	for _, m := range c.members {
		_ = c.compareHash(ctx, m, revision)
	}
}

// compareHash compares a member's hash with those of the same window, as etcd's own corruption check does.
func (c *cluster) compareHash(ctx context.Context, m *member, revision int64) error {
	response, err := m.maintenance().HashKV(ctx, &pb.HashKVRequest{Revision: revision})
	if err != nil {
		return err
	}
	c.hashesMu.Lock()
	defer c.hashesMu.Unlock()
	agree("members have the same hash", c.hashes, window{response.CompactRevision, revision}, response.Hash,
		describe("HashKV", m.address))
	return nil
}

// downloadSnapshot checks a backup against the checksum at its end.
func (c *cluster) downloadSnapshot(ctx context.Context, m *member) {
	stream, err := m.maintenance().Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return
	}
	var data []byte
	for {
		response, err := stream.Recv()
		if err == io.EOF {
			break
		} else if err != nil {
			return
		}
		data = append(data, response.Blob...)
	}
	size := max(0, len(data)-sha256.Size)
	if sum := sha256.Sum256(data[:size]); !bytes.Equal(sum[:], data[size:]) {
		violation("a snapshot is intact", "%s has a wrong checksum", describe("a snapshot", m.address))
	}
}

// moveLeader asks the leader to hand over to a member.
func (c *cluster) moveLeader(ctx context.Context, m *member) {
	status, err := m.maintenance().Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return
	}
	for _, other := range c.members { // all but the leader refuse
		if other != m {
			_, _ = other.MoveLeader(ctx, status.Header.MemberId)
		}
	}
}

// addAndRemoveLearner changes the membership without changing the quorum. The learner never starts.
func (c *cluster) addAndRemoveLearner(ctx context.Context, m *member) {
	if !c.reconfiguring.TryLock() {
		return
	}
	defer c.reconfiguring.Unlock()
	url := fmt.Sprintf("http://127.0.0.1:1%04s", c.newValue())
	added, addErr := m.MemberAddAsLearner(ctx, []string{url})
	other := pick(c.members...)
	list, err := other.MemberList(ctx)
	if err != nil {
		return
	}
	if addErr == nil && !slices.ContainsFunc(list.Members, func(l *pb.Member) bool { return l.ID == added.Member.ID }) {
		violation("an added member is listed", "%s lacks %x", describe("the list", other.address), added.Member.ID)
	}
	for _, listed := range list.Members {
		if listed.IsLearner {
			_, _ = m.MemberRemove(ctx, listed.ID)
		}
	}
}
