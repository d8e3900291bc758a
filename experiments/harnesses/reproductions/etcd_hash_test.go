//go:build linux

package reproductions

import "testing"

// HashKV skips compacted revisions only if some key exists. A compaction caches a hash that does skip them.
func TestEtcdHashesDifferWithoutKeys(t *testing.T) {
	bug := func(t *testing.T) bool { return hashesDiffer(t, []string{"deleted"}) }
	control := func(t *testing.T) bool { return hashesDiffer(t, []string{"kept", "deleted"}) }
	reproduce(t, bug, control)
}

func hashesDiffer(t *testing.T, keys []string) bool {
	member := startEtcd(t)
	await(t, "a successful read", member.serves)

	var put etcdResponse
	for _, key := range keys {
		put = member.call(t, "kv/put", etcdRequest{Key: []byte(key)})
	}
	member.call(t, "kv/compaction", etcdRequest{Revision: put.Header.Revision, Physical: true})
	deletion := member.call(t, "kv/deleterange", etcdRequest{Key: []byte("deleted")})
	revision := deletion.Header.Revision

	before := member.call(t, "maintenance/hashkv", etcdRequest{Revision: revision})
	member.call(t, "kv/compaction", etcdRequest{Revision: revision, Physical: true})
	after := member.call(t, "maintenance/hashkv", etcdRequest{Revision: revision})

	// etcd's corruption check compares two hashes only if both of their revisions agree.
	if before.HashRevision != after.HashRevision || before.CompactRevision != after.CompactRevision {
		t.Fatalf("the hashes are not comparable: %+v and %+v", before, after)
	}
	t.Logf("revision %d, compacted at %d: hashes %08x and %08x", revision, after.CompactRevision, before.Hash, after.Hash)
	return before.Hash != after.Hash
}
