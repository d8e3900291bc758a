//go:build unix

package lockstep

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
)

// watch keeps a list of process groups. When its standard input closes, it kills them, and removes the folders whose paths
// start with $1. That happens however this program ends, even by SIGKILL. A process that is being killed may still create
// a file, so the removal has a second attempt.
const watch = `groups=" "
while read -r sign group; do
	if [ "$sign" = + ]; then groups="$groups$group "; else groups="${groups%% $group *} ${groups#* $group }"; fi
done
for group in $groups; do kill -KILL "-$group"; done
rm -rf -- "${1:?}"* || { sleep 1; rm -rf -- "$1"*; }`

// tempPrefix starts the path of every folder that TempDir creates in this process, and of no other.
var tempPrefix = sync.OnceValues(func() (string, error) {
	return filepath.Abs(filepath.Join(os.TempDir(), "lightcone-nodes-"+rand.Text()+"-"))
})

// TempDir creates a folder for the files of nodes. If the caller does not remove it, it is removed when this program ends.
func TempDir() (string, error) {
	if _, err := watchdog(); err != nil {
		return "", err
	}
	prefix, _ := tempPrefix() // watchdog returns its error
	return os.MkdirTemp(filepath.Split(prefix))
}

var watchdog = sync.OnceValues(func() (io.Writer, error) {
	prefix, err := tempPrefix()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("/bin/sh", "-c", watch, "sh", prefix)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // out of the reach of Ctrl-C
	list, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return list, cmd.Start()
})

// startGroup starts a command in a process group of its own, which does not outlive this program.
func startGroup(cmd *exec.Cmd) error {
	list, err := watchdog()
	if err != nil {
		return err
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	fmt.Fprintln(list, "+", cmd.Process.Pid)
	return nil
}

// killGroup kills a command's process group. Call it once, before Wait.
func killGroup(cmd *exec.Cmd) {
	signalGroup(cmd, syscall.SIGKILL)
	list, _ := watchdog()
	fmt.Fprintln(list, "-", cmd.Process.Pid)
}

// suspendGroup stops a command's processes, or lets them continue.
func suspendGroup(cmd *exec.Cmd, stop bool) {
	if stop {
		signalGroup(cmd, syscall.SIGSTOP)
	} else {
		signalGroup(cmd, syscall.SIGCONT)
	}
}

func signalGroup(cmd *exec.Cmd, s syscall.Signal) {
	_ = syscall.Kill(-cmd.Process.Pid, s) // the group may have ended
}
