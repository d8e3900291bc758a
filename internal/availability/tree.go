package availability

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/experiments/scenario"
	"lightcone/internal/files/textfile"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

// MaxTree is the size limit of a fault tree file, in bytes.
const MaxTree = 1 << 25

// TreeText is the text of a fault tree in the Open-PSA Model Exchange Format, in one or several files.
type TreeText struct {
	Name  string // the name for results: the first file's name without its extension
	Files []reliability.TreeFile
}

// OpenTree returns the fault tree that command-line arguments refer to. It returns nil if the only argument is not XML,
// and is therefore a diagram. [OpenDiagram] then needs the reader that OpenTree returns.
func OpenTree(args []string, stdin io.Reader) (*TreeText, io.Reader, error) {
	t := &TreeText{Name: "tree"}
	var plain []string
	for i, arg := range args {
		if arg == "-" || isPipe(arg) {
			data, err := readStream(arg, stdin)
			if err != nil {
				return nil, nil, err
			}
			name := streamName(arg)
			if !isXML(data) {
				stdin = alreadyRead{bytes.NewReader(data)}
				plain = append(plain, name)
				continue
			}
			if len(data) > MaxTree {
				return nil, nil, document.Problems{{File: name, Got: fmt.Sprintf("more than %d bytes", MaxTree), Want: "at most that"}}
			}
			t.Files = append(t.Files, reliability.TreeFile{Name: name, Text: string(document.Decoded(data))})
			continue
		}
		if !startsAsXML(arg) {
			plain = append(plain, arg)
			continue
		}
		data, err := document.ReadFile(arg, MaxTree)
		if err != nil {
			return nil, nil, err
		}
		if i == 0 {
			t.Name = scenario.NameOf(arg)
		}
		t.Files = append(t.Files, reliability.TreeFile{Name: arg, Text: string(data)})
	}
	switch {
	case len(plain) == 0:
		return t, stdin, nil
	case len(args) == 1:
		return nil, stdin, nil
	}
	return nil, nil, fmt.Errorf("experiments: %s is not an XML file; give either one diagram, or the files of one fault tree", document.Shorten(strings.Join(plain, ", "), 80))
}

// alreadyRead holds the content of standard input or of a pipe, which can be read only once.
type alreadyRead struct{ io.Reader }

// isPipe reports whether an argument names something like /dev/stdin.
func isPipe(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}

// readStream reads a pipe, or standard input for "-", up to one byte more than MaxTree.
func readStream(arg string, stdin io.Reader) ([]byte, error) {
	if arg != "-" {
		f, err := os.Open(arg)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		stdin = f
	}
	return io.ReadAll(io.LimitReader(stdin, MaxTree+1))
}

func streamName(arg string) string {
	if arg == "-" {
		return "standard input"
	}
	return arg
}

// startsAsXML reports whether an argument is the name of an XML file.
func startsAsXML(name string) bool {
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	start, _ := io.ReadAll(io.LimitReader(textfile.Reader(f), 1<<12)) // a folder has no text
	return isXML(start)
}

// isXML reports whether a file begins with a tag.
func isXML(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimSpace(document.Decoded(data)), []byte("<"))
}

// Parse parses the fault tree. If the errors have positions, the error is a document.Problems.
func (t *TreeText) Parse(o reliability.TreeOptions) (*reliability.FaultTree, error) {
	files := &localFiles{slices.Clone(t.Files)}
	if o.Includer == nil {
		o.Includer = files
	}
	tree, err := reliability.ParseTree(t.Files, o)
	var tops *reliability.TopError
	switch {
	case errors.As(err, &tops):
		return nil, fmt.Errorf("%w: --top", err)
	case err != nil:
		return nil, files.problems(err)
	case o.Mission > 0 && !tree.Timed:
		return nil, fmt.Errorf("experiments: --mission: no probability of %s depends on system-mission-time; leave out --mission", tree.Top)
	}
	return tree, nil
}

// localFiles reads included files from the disk, and remembers every file of the tree.
type localFiles struct{ read []reliability.TreeFile }

// Include implements reliability.Includer.
func (l *localFiles) Include(from, href string) (reliability.TreeFile, error) {
	if unescaped, err := url.PathUnescape(href); err == nil {
		href = unescaped
	}
	name := filepath.Join(filepath.Dir(from), filepath.FromSlash(href))
	info, err := os.Stat(name)
	if err != nil {
		return reliability.TreeFile{}, err
	}
	if !info.Mode().IsRegular() {
		return reliability.TreeFile{}, fmt.Errorf("%s is not a regular file", name)
	}
	for _, f := range l.read {
		if known, err := os.Stat(f.Name); err == nil && os.SameFile(info, known) {
			return f, nil
		}
	}
	data, err := document.ReadFile(name, MaxTree)
	if err != nil {
		return reliability.TreeFile{}, err
	}
	f := reliability.TreeFile{Name: name, Text: string(data)}
	l.read = append(l.read, f)
	return f, nil
}

// problems adds the source lines to the errors of a tree.
func (l *localFiles) problems(err error) error {
	lines := map[string][]string{}
	for _, f := range l.read {
		lines[f.Name] = strings.Split(f.Text, "\n")
	}
	var problems document.Problems
	for _, e := range document.Unjoined(err) {
		var at *reliability.TreeError
		if !errors.As(e, &at) {
			return err
		}
		if at.Got == "system-mission-time" {
			at.Want = "--mission, such as --mission 1y: this tree depends on it"
		}
		text := ""
		if list := lines[at.File]; at.Line <= len(list) {
			text = strings.TrimRight(list[at.Line-1], "\r")
			at.Column = 1 + utf8.RuneCountInString(list[at.Line-1][:min(at.Column-1, len(list[at.Line-1]))])
		}
		problems = append(problems, document.Problem{File: at.File, Line: at.Line, Column: at.Column, Got: at.Got, Want: at.Want, Text: text})
	}
	return problems // in the order of the files
}

// EvaluateTree answers a query on a fault tree.
func (q Query) EvaluateTree(name string, tree *reliability.FaultTree) (*Report, error) {
	q.Mission = 0 // the tree's probabilities already include the mission time
	r, err := q.Evaluate(name, tree.Diagram)
	if errors.Is(err, errNoMeanTimes) {
		return nil, fmt.Errorf("%w, which a fault tree does not have: leave out --target", errNoMeanTimes)
	}
	if err != nil {
		return nil, err
	}
	r.Tree = &Tree{tree.Top, len(tree.Parts()), tree.Gates}
	return r, nil
}
