package trace

import (
	"bufio"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"strings"
)

// viewerScripts lists the viewer's scripts in concatenation order. Each may depend on the earlier ones.
const viewerScripts = "record time scene causality words theme place glyphs textbook bands lanes holds jobs messages events labels slanted paint pick minimap legend table details controls viewer stage start"

// viewerParts names the style sheets and the scripts of a page.
type viewerParts struct{ styles, scripts string }

// writeHTML writes the trace as a self-contained page. Style, code and data are inline, and the content security policy
// forbids loading anything else.
//
// The page holds the first o.MaxEvents events of the trace (500,000 by default). The window, mapping and view in o are
// the initial settings, which the user can change. o.Width and o.Collapse are ignored. Times beyond 104 days are
// accurate only to a microsecond, because the page stores nanoseconds in a float64.
func writeHTML(w io.Writer, t *Trace, o Options) error {
	data, err := viewerData(t, o)
	if err != nil {
		return err
	}
	return writeViewer(w, titleOf(t, o), data, viewerParts{"viewer summary", "summary " + viewerScripts})
}

// WriteStage writes the viewer without a trace, for use in a frame of another page with the same origin. That page
// passes it traces as [StageData] and controls the playback position (see viewer/stage.js).
func WriteStage(w io.Writer) error {
	// A stage shows no failure summary, and its size counts toward that of the web page.
	return writeViewer(w, "The run", []byte("null"), viewerParts{"viewer", viewerScripts})
}

// StageData returns a trace in the JSON format that this version's viewer reads.
func StageData(t *Trace, o Options) ([]byte, error) { return viewerData(forStage(t), o) }

func viewerData(t *Trace, o Options) ([]byte, error) {
	data, err := json.Marshal(newPageData(t, o)) // escapes <, > and &, so no value can end the script element
	if err != nil {
		return nil, fmt.Errorf("trace: encoding the page data: %w", err)
	}
	return data, nil
}

func writeViewer(w io.Writer, title string, data []byte, parts viewerParts) error {
	page, err := viewerFile("viewer.html")
	if err != nil {
		return err
	}
	style, err := joinedFiles(parts.styles, ".css")
	if err != nil {
		return err
	}
	script, err := joinedFiles(parts.scripts, ".js")
	if err != nil {
		return err
	}
	script = "(() => {\n'use strict';\n" + script + "})();\n" // the scripts share a private scope
	return fillPage(w, page, map[string][]byte{
		"policy": []byte(contentPolicy(style, script)),
		"title":  []byte(html.EscapeString(title)),
		"style":  []byte(style),
		"data":   data,
		"script": []byte(script),
	})
}

// fillPage writes the page with each {{name}} replaced. Replacement text is not scanned again.
func fillPage(w io.Writer, page string, parts map[string][]byte) error {
	out := bufio.NewWriter(w)
	for {
		before, after, more := strings.Cut(page, "{{")
		out.WriteString(before)
		if !more {
			return out.Flush()
		}
		name, rest, _ := strings.Cut(after, "}}")
		part, ok := parts[name]
		if !ok {
			return fmt.Errorf("trace: viewer.html asks for %q, want policy, title, style, data or script", name)
		}
		out.Write(part)
		page = rest
	}
}

// contentPolicy returns a policy that allows exactly this style and script, and no requests or other code.
func contentPolicy(style, script string) string {
	hash := func(s string) string {
		sum := sha256.Sum256([]byte(s))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return "default-src 'none'; style-src " + hash(style) + "; script-src " + hash(script) +
		"; img-src data:; base-uri 'none'; form-action 'none'"
}

func viewerFile(name string) (string, error) {
	b, err := viewerFiles.ReadFile("viewer/" + name)
	return string(b), err
}

// joinedFiles returns the contents of the viewer's files with the given names and an extension.
func joinedFiles(names, extension string) (string, error) {
	var b strings.Builder
	for _, name := range strings.Fields(names) {
		part, err := viewerFile(name + extension)
		if err != nil {
			return "", err
		}
		b.WriteString(part)
	}
	return b.String(), nil
}
