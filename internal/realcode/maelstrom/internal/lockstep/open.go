package lockstep

import (
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"lightcone/internal/host/build"
)

// Open prepares a program, which may take as long as compiling it. path is an executable, a script, a Go file or a
// folder with a Go program. If Auto falls back to real time, why gives the reason as a sentence.
func Open(path string, args []string, runtime Runtime) (p Program, why string, err error) {
	path, err = Find(path)
	if err != nil {
		return nil, "", err
	}
	chosen := runtime
	if runtime == Auto {
		chosen = detect(path)
	}
	switch chosen {
	case Go:
		p, err = openGo(path, args)
	case Python:
		p, err = openPython(path, args)
	case JavaScript:
		p, err = openJavaScript(path, args)
	case Lockstep:
		p, err = command{runtime: Lockstep, argv: commandLine(path, args)}, executable(path)
	default:
		return realTime{argv: commandLine(path, args)}, "It is not a Go, Python or JavaScript program.", executable(path)
	}
	if e, ok := errors.AsType[*unavailable](err); ok && runtime == Auto && executable(path) == nil {
		return realTime{argv: commandLine(path, args)}, e.why, nil
	}
	return p, "", err
}

// commandLine returns the command that runs an executable file.
func commandLine(path string, args []string) []string {
	argv := append([]string{path}, args...)
	if isBareScript(path) {
		return append([]string{defaultShell}, argv...)
	}
	return argv
}

// Find returns the absolute path of a program. A name without a folder may also be on the PATH.
func Find(path string) (string, error) {
	if rest, ok := strings.CutPrefix(path, "~/"); ok {
		home, _ := os.UserHomeDir()
		path = filepath.Join(home, rest)
	}
	if _, err := os.Stat(path); err != nil {
		found, lookErr := exec.LookPath(path)
		if lookErr != nil {
			return "", fmt.Errorf("%s: %w", path, errors.Unwrap(err))
		}
		path = found
	}
	return filepath.Abs(path)
}

func executable(path string) error {
	if _, err := exec.LookPath(path); err != nil {
		return fmt.Errorf("%s is not an executable file; try chmod +x", path)
	}
	return nil
}

var (
	pythonLine = regexp.MustCompile(`^#!.*[/ ]python[\d.]*(\s|$)`)
	nodeLine   = regexp.MustCompile(`^#!.*[/ ]node(js)?(\s|$)`)
)

func detect(path string) Runtime {
	ext, first := filepath.Ext(path), firstLine(path)
	if info, err := os.Stat(path); ext == ".go" || err == nil && info.IsDir() {
		return Go
	}
	switch {
	case ext == ".py", pythonLine.MatchString(first):
		return Python
	case ext == ".js", ext == ".mjs", ext == ".cjs", nodeLine.MatchString(first):
		return JavaScript
	}
	if _, ok := python.wrapper(path); ok {
		return Python
	}
	if _, ok := javaScript.wrapper(path); ok {
		return JavaScript
	}
	if _, err := buildinfo.ReadFile(path); err == nil {
		return Go
	}
	return RealTime
}

// CodeOf identifies the program that [Open] has returned for a path.
func CodeOf(p Program, path string) build.Code {
	if c, ok := p.(command); ok && c.runtime == Go {
		return c.code
	}
	path, _ = Find(path)         // Open has found it
	data, _ := os.ReadFile(path) // a program may be executable without being readable
	return build.Code{Hash: fmt.Sprintf("%.8x", sha256.Sum256(data))}
}
