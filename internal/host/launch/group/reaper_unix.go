//go:build unix

package group

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"lightcone/internal/host/launch"
)

// reaperScript keeps a list of process groups. When its standard input closes, it kills them, and removes the folders whose paths
// start with $1. That happens however this program ends, even by SIGKILL. A process that is being killed may still create
// a file, so the removal has a second attempt.
const reaperScript = `groups=" "
while read -r sign group; do
	if [ "$sign" = + ]; then groups="$groups$group "; else groups="${groups%% $group *} ${groups#* $group }"; fi
done
for group in $groups; do kill -KILL "-$group"; done
rm -rf -- "${1:?}"* || { sleep 1; rm -rf -- "$1"*; }`

// tempPrefix starts the path of every folder that TempDir creates in this process, and of no other.
var tempPrefix = sync.OnceValues(func() (string, error) {
	return filepath.Abs(filepath.Join(os.TempDir(), "lightcone-nodes-"+rand.Text()+"-"))
})

// active is held for reading while a process or folder is created or a process is ended. Shutdown takes it for good.
var active sync.RWMutex

// TempDir creates a folder for the files of nodes. If the caller does not remove it, it is removed when this program ends.
func TempDir() (string, error) {
	active.RLock()
	defer active.RUnlock()
	if _, err := startReaper(); err != nil {
		return "", err
	}
	prefix, _ := tempPrefix() // startReaper returns its error
	return os.MkdirTemp(filepath.Split(prefix))
}

// reaper is the process that runs reaperScript.
type reaper struct {
	process *os.Process
	list    *os.File // its standard input
}

// started is the reaper, once it runs.
var started atomic.Pointer[reaper]

var startReaper = sync.OnceValues(func() (*reaper, error) {
	prefix, err := tempPrefix()
	if err != nil {
		return nil, err
	}
	childEnd, list, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	discard, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		list.Close()
		return nil, err
	}
	defer discard.Close()
	command := launch.Command{Argv: shell(reaperScript, prefix), Env: os.Environ()}
	process, err := spawnLeader(command, childEnd, discard, discard)
	if err != nil {
		list.Close()
		return nil, err
	}
	r := &reaper{process: process, list: list}
	started.Store(r)
	return r, nil
})

// Shutdown kills all nodes and removes their folders. The program must exit afterward. From then on, any call that would
// start or end a node blocks, so that no run mistakes the shutdown for a node's failure.
func Shutdown() {
	active.Lock()
	if r := started.Load(); r != nil {
		r.list.Close()
		_, _ = r.process.Wait() // nothing more can be done about a folder that cannot be removed
	}
}
