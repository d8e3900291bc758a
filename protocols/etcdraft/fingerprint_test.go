package etcdraft_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/raft/v3/raftpb"

	"lightcone/sim"
)

// The test is here because package sim does not depend on protobuf.
func TestPrintingAProtobufKeepsItsFingerprint(t *testing.T) {
	entry := &pb.Entry{Data: []byte("a")}
	before := sim.Fingerprint(entry)
	require.NotEmpty(t, entry.String())
	require.Equal(t, before, sim.Fingerprint(entry))
	entry.Data[0] = 'b'
	require.NotEqual(t, before, sim.Fingerprint(entry))
}
