package availability

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

// DiagramText is the text of a block diagram, with its origin.
type DiagramText struct {
	Name string // the name for results: the file name without its extension
	From string // the name for error messages
	Text string
}

// OpenDiagram returns the diagram that a command-line argument refers to. The argument is a file name, "-" for standard
// input, or the diagram itself.
func OpenDiagram(arg string, stdin io.Reader) (DiagramText, error) {
	if _, wasRead := stdin.(alreadyRead); wasRead || arg == "-" {
		data, err := io.ReadAll(io.LimitReader(stdin, document.MaxSize+1))
		if err == nil && len(data) > document.MaxSize {
			err = document.Problems{{File: streamName(arg), Got: fmt.Sprintf("more than %d bytes", document.MaxSize), Want: "at most that"}}
		}
		return DiagramText{"diagram", streamName(arg), trimmed(string(document.Decoded(data)))}, err
	}
	data, err := document.ReadFile(arg, document.MaxSize)
	switch {
	case err == nil:
		return DiagramText{scenario.NameOf(arg), arg, trimmed(string(data))}, nil
	case errors.Is(err, fs.ErrNotExist) && looksLikeFile(arg):
		return DiagramText{}, fmt.Errorf("experiments: diagram is %q, want a file that exists or a diagram such as series(0.99, 0.999)", document.Shorten(arg, 80))
	case errors.Is(err, fs.ErrNotExist) || errors.As(err, new(*fs.PathError)):
		return DiagramText{"diagram", "diagram", trimmed(arg)}, nil
	}
	return DiagramText{}, err
}

// trimmed removes trailing white space, so that an error about a missing token points just after the last one.
func trimmed(text string) string { return strings.TrimRight(text, " \t\r\n") }

// looksLikeFile reports whether an argument was probably meant as a file name: it has an extension or a directory, and
// no diagram syntax.
func looksLikeFile(arg string) bool {
	if strings.ContainsAny(arg, "()=,;* \n") {
		return false
	}
	if _, err := strconv.ParseFloat(strings.TrimSuffix(arg, "%"), 64); err == nil {
		return false
	}
	return strings.ContainsAny(arg, "./\\")
}

// Parse parses the diagram. The error is a document.Problems, sorted by position.
func (t DiagramText) Parse() (*reliability.Diagram, error) {
	d, err := reliability.Parse(t.Text)
	if err == nil {
		return d, nil
	}
	lines := strings.Split(t.Text, "\n")
	var problems document.Problems
	for _, e := range document.Unjoined(err) {
		var at *reliability.ParseError
		if !errors.As(e, &at) {
			return nil, err
		}
		problems = append(problems, document.Problem{File: t.From, Line: at.Line, Column: at.Column, Got: at.Got, Want: at.Want, Text: lines[min(at.Line, len(lines))-1]})
	}
	return nil, problems.Sorted()
}
