package lockstep

import (
	"bufio"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// language describes an interpreter that a shim adapts to lockstep.
type language struct {
	name    string
	command string   // the interpreter of a script that names none
	pattern string   // a regular expression for the file names of its interpreters
	probe   []string // arguments that print the major version, the minor version and the executable
	oldest  []int    // the oldest supported major and minor version
}

var (
	python = language{
		name: "Python", command: "python3", pattern: `python[\d.]*`, oldest: []int{3, 9},
		probe: []string{"-S", "-c", `import sys; print("%d %d %s" % (sys.version_info[:2] + (sys.executable,)))`},
	}
	javaScript = language{
		name: "Node", command: "node", pattern: `node(?:js)?`, oldest: []int{18, 0},
		probe: []string{"-p", `process.versions.node.split(".", 2).join(" ") + " " + process.execPath`},
	}
)

// interpreter returns the executable and the options that run a script. It resolves the wrappers of version managers,
// which can take longer to start than the node.
func (l language) interpreter(script string) ([]string, error) {
	if info, err := os.Stat(script); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder; name the script itself", script)
	}
	argv := shebang(firstLine(script))
	if len(argv) == 0 {
		argv = []string{l.command}
	}
	if !regexp.MustCompile("^" + l.pattern + "$").MatchString(filepath.Base(argv[0])) {
		return nil, &unavailable{fmt.Sprintf("Its #! line names %s, but lockstep needs %s.", argv[0], l.command)}
	}
	if _, err := exec.LookPath(argv[0]); err != nil {
		return nil, fmt.Errorf("%s needs %s, which was not found; install %s, or name your interpreter in the script's #! line", script, argv[0], l.name)
	}
	var stderr bytes.Buffer
	probe := exec.Command(argv[0], l.probe...)
	probe.Stderr = &stderr
	out, err := probe.Output()
	version := make([]int, 2)
	if err == nil {
		_, err = fmt.Sscan(string(out), &version[0], &version[1])
	}
	fields := strings.SplitN(strings.TrimSpace(string(out)), " ", 3)
	if err != nil || len(fields) < 3 {
		return nil, fmt.Errorf("%s needs %s, which does not run: %s", script, argv[0], strings.TrimSpace(fmt.Sprint(err, "\n", &stderr)))
	}
	if slices.Compare(version, l.oldest) < 0 {
		return nil, &unavailable{fmt.Sprintf("It runs on %s %d.%d, but lockstep needs %d.%d or later.", l.name, version[0], version[1], l.oldest[0], l.oldest[1])}
	}
	argv[0] = fields[2]
	return argv, nil
}

// shebang returns the command in a #! line, without a leading env that only searches the PATH.
func shebang(line string) []string {
	line, ok := strings.CutPrefix(line, "#!")
	argv := strings.Fields(line)
	if !ok {
		return nil
	}
	if len(argv) > 1 && filepath.Base(argv[0]) == "env" {
		if argv = argv[1:]; argv[0] == "-S" {
			return argv[1:]
		}
	}
	return argv
}

var (
	shellLine  = regexp.MustCompile(`^#!.*[/ ](ba|da|z)?sh(\s|$)`)
	continued  = regexp.MustCompile(`\n[^#\n]*[|\\]\s*$`)
	nodeScript = regexp.MustCompile(`\.[cm]?[jt]s\b`)
)

// defaultShell runs a text file without a #! line, as it does for a shell and for Maelstrom.
const defaultShell = "/bin/sh"

// isBareScript reports whether a file is text without a #! line.
func isBareScript(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	start, _ := bufio.NewReader(f).Peek(256) // a shorter file gives an error too
	return len(start) > 0 && !bytes.HasPrefix(start, []byte("#!")) && bytes.IndexByte(start, 0) < 0
}

// shellOf returns the command that runs a shell script, or nil if the file is not one.
func shellOf(path string) []string {
	if first := firstLine(path); shellLine.MatchString(first) {
		return shebang(first)
	}
	if isBareScript(path) && !slices.Contains(sourceExtensions, filepath.Ext(path)) {
		return []string{defaultShell}
	}
	return nil
}

var sourceExtensions = []string{".py", ".js", ".mjs", ".cjs"}

// wrapper is a shell script whose last line runs an interpreter. Its text is split around the interpreter's name.
type wrapper struct{ path, before, interpreter, after string }

// wrapper parses a shell script that ends by running the language's interpreter on its own input and output.
func (l language) wrapper(path string) (w wrapper, ok bool) {
	if shellOf(path) == nil {
		return w, false
	}
	const (
		word     = `(?:\$\([^()\n]*\)|[^\s|&;<>()#=])*`
		launcher = `(?:exec +|env +|\w+=` + word + ` +|(?:uv|poetry|pipenv) run +)*`
		rest     = `(?: +(?:2>>? *|\\\n|[^\n|&;<>])*)?;?(?:\s*\n\s*#.*)*\s*$`
	)
	text, _ := os.ReadFile(path)
	last := regexp.MustCompile(`(?s:^(.*\n)(?-s:([ \t]*(?:cd [^\n|]*(?:&&|;) *)?` + launcher + `)("?(?:` + word + `/)?` + l.pattern + `"?)(` + rest + `)))`)
	m := last.FindStringSubmatch("\n" + string(text)) // the script may have only one line
	switch {
	case m == nil, len(text) > 32<<10: // the text becomes an argument
		return w, false
	case continued.MatchString(m[1]):
		return w, false
	case l.name == javaScript.name && !nodeScript.MatchString(m[4]) && strings.Contains(m[3], "/"): // any program may be called node
		return w, false
	}
	return wrapper{path, m[1][1:] + m[2], m[3], m[4]}, true
}

var bashSource = strings.NewReplacer("${BASH_SOURCE[0]}", "${0}", "${BASH_SOURCE}", "${0}", "$BASH_SOURCE", "${0}")

// argv returns a command that runs the script with another command in place of the interpreter. Other Python and Node
// programs that the script runs are left alone.
func (w wrapper) argv(interpreter string, args []string) []string {
	text := bashSource.Replace(w.before + interpreter + w.after)
	return slices.Concat(shellOf(w.path), []string{"-c", text, w.path}, args)
}

// unpackFolder unpacks one folder of embedded files.
func unpackFolder(files fs.FS, name string) (string, error) {
	shim, err := fs.Sub(files, name)
	if err != nil {
		return "", err
	}
	return unpack(shim)
}

// firstLine returns the start of a file's first line, or "" if it cannot be read.
func firstLine(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	line, _, _ := bufio.NewReader(f).ReadLine()
	return string(line)
}
