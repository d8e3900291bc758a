package retest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"lightcone/internal/search/harness"
)

// process is an ancestor of this process. What the system does not tell is empty.
type process struct {
	args   []string
	dir    string // known only on Linux, where args are also exact
	parent string
}

func parentProcess() process { return readProcess(fmt.Sprint(os.Getppid())) }

func readProcess(id string) (p process) {
	if runtime.GOOS != "linux" {
		out, _ := exec.Command("ps", "-ww", "-o", "ppid=", "-o", "args=", "-p", id).Output()
		if words := strings.Fields(string(out)); len(words) > 0 {
			p.parent = words[0]
			p.args = words[1:]
		}
		return p
	}
	line, _ := os.ReadFile("/proc/" + id + "/cmdline")
	p.args = strings.Split(strings.TrimSuffix(string(line), "\x00"), "\x00")
	p.dir, _ = os.Readlink("/proc/" + id + "/cwd")
	status, _ := os.ReadFile("/proc/" + id + "/status")
	_, rest, _ := strings.Cut(string(status), "\nPPid:\t")
	p.parent, _, _ = strings.Cut(rest, "\n")
	return p
}

func (p process) is(names ...string) bool {
	return len(p.args) > 0 && slices.Contains(names, filepath.Base(p.args[0]))
}

// isDebugged reports whether a debugger has started this process. Delve uses debugserver on macOS.
func isDebugged() bool { return parentProcess().is("dlv", "dlv-dap", "debugserver", "gdb") }

// goTest returns the go test command that has just built the running binary. It reports false for a binary that was kept.
func goTest(self string) (_ process, isFresh bool) {
	_, err := os.Stat(filepath.Join(filepath.Dir(self), "_testmain.go"))
	inWorkDir := err == nil
	for p := parentProcess(); p.parent != ""; p = readProcess(p.parent) { // -exec may put a wrapper in between
		if p.is("go") && slices.Contains(p.args, "test") {
			return p, true
		}
		if !inWorkDir {
			break
		}
	}
	return process{}, inWorkDir
}

// buildFlags returns those of the named flags that a go test command has, each as one word.
func (p process) buildFlags(names ...string) (flags []string) {
	for i, word := range p.args {
		if !strings.HasPrefix(word, "-") {
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "=")
		if name == "args" || word == "--" {
			break
		}
		if !hasValue && i+1 < len(p.args) {
			value = p.args[i+1]
		}
		if name == "mod" && value == "mod" { // a build must not edit go.mod
			value = "readonly"
		}
		if slices.Contains(names, name) {
			flags = append(flags, "-"+name+"="+value)
		}
	}
	return flags
}

// workingDir returns p.dir with the symbolic links of the package's path, since an overlay matches files by their names.
func (p process) workingDir() string {
	for dir := harness.PackageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		resolved, _ := filepath.EvalSymlinks(dir)
		if below, err := filepath.Rel(resolved, p.dir); err == nil && filepath.IsLocal(below) {
			return filepath.Join(dir, below)
		}
	}
	return p.dir
}
