//go:build linux

package reproductions

import (
	"path/filepath"
	"syscall"
	"testing"
)

// A server creates a block before the block's key. Recovery reports an empty block without a key as corrupt.
func TestNATSEmptyBlockStopsEncryptedServer(t *testing.T) {
	bug := func(t *testing.T) bool { return exitsAfterKillAt(t, "1.blk") }
	control := func(t *testing.T) bool { return exitsAfterKillAt(t, "1.key") }
	reproduce(t, bug, control)
}

// exitsAfterKillAt kills a new server as soon as it creates the named file of the meta group's log.
func exitsAfterKillAt(t *testing.T, name string) bool {
	// A server creates that log before it contacts its peers, so the peers need not run.
	server := newNATS(t, 3, `key: "example"`)[0]
	file := filepath.Join(server.storeDir, "jetstream", "$SYS", "_js_", "_meta_", "msgs", name)
	server.start(t)
	catch(t, "the creation of "+name, func() bool { return exists(file) })
	server.stop(t, syscall.SIGKILL)

	server.start(t)
	await(t, "the end of the start", func() bool { return server.exited() || server.logged(t, "Server is ready") })
	if server.exited() && !server.logged(t, "Can't start JetStream: corrupt state file") {
		t.Fatal("the server exited for another reason")
	}
	t.Logf(`the server exits with "corrupt state file": %t`, server.exited())
	return server.exited()
}
