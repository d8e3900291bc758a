//go:build linux

package reproductions

import (
	"path/filepath"
	"syscall"
	"testing"
)

// etcd creates its log before it saves the initial members, and ignores --initial-cluster once a log exists.
func TestEtcdNeverServesAfterInterruptedFirstStart(t *testing.T) {
	bug := func(t *testing.T) bool {
		member := startEtcd(t)
		wal := filepath.Join(member.dataDir, "member", "wal")
		catch(t, "the creation of the log", func() bool { return exists(wal) })
		return stuckAfterKill(t, member)
	}
	control := func(t *testing.T) bool {
		member := startEtcd(t)
		await(t, "a successful read", member.serves)
		return stuckAfterKill(t, member)
	}
	reproduce(t, bug, control)
}

func stuckAfterKill(t *testing.T, member *etcdMember) bool {
	member.stop(t, syscall.SIGKILL)
	member.start(t)

	stuck := false
	await(t, "a successful read or a stuck member", func() bool {
		// A timeout alone could mean a slow machine, but without peers and entries no election can start.
		empty := member.logged(t, "peers: [], term: 0, commit: 0, applied: 0, lastindex: 0")
		timedOut := member.logged(t, "failed to publish local member to cluster through raft")
		serves := member.serves()
		stuck = empty && timedOut && !serves
		return serves || stuck
	})
	t.Logf("the member has no voters and does not serve: %t", stuck)
	return stuck
}
