package site

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/experiments/result"
)

// builtInEngines names the programs in cmd/engines.
var builtInEngines = []string{"protocols", "etcd"}

// builtInTags are the build tags of those programs.
const builtInTags = "noetcd"

// engines compiles the built-in engines, and an engine for program if it is not empty. The engines are compressed here
// and decompressed by the page, so that they are small whichever web server sends them.
func engines(source, program string, progress func(done, all int)) ([]result.File, error) {
	temp, err := os.MkdirTemp("", "lightcone-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	dir, builds := source, [][]string{}
	if program != "" {
		overlay, err := asEngine(program, temp)
		if err != nil {
			return nil, fmt.Errorf("site: cannot find the source of %s; run the command inside its module: %w", program, err)
		}
		dir, builds = ".", [][]string{{"own", "-overlay", overlay, program}}
	}
	for _, name := range builtInEngines {
		builds = append(builds, []string{name, "-tags", builtInTags, "lightcone/cmd/engines/" + name})
	}
	root, err := goIn(dir, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	var files []result.File
	progress(0, len(builds))
	for _, build := range builds {
		name := build[0]
		code, err := compile(dir, filepath.Join(temp, name), build[1:])
		if err != nil {
			return nil, err
		}
		files = append(files, result.File{Name: name + ".wasm.gz", Data: code})
		progress(len(files), len(builds))
	}
	glue, err := os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js"))
	return append(files, result.File{Name: "wasm_exec.js", Data: glue}), err
}

// rare lists the packages in which a run spends little time. They are compiled without inlining to keep a visit
// below 8 MB.
var rare = []string{
	"compress", "crypto", "encoding", "fmt", "go", "html", "log", "math/big", "net", "os", "reflect", "regexp", "strings", "text", "unicode",
	"github.com/buger", "github.com/goccy", "github.com/invopop", "github.com/pb33f", "go.yaml.in", "golang.org/x/text",
	"gonum.org/v1/gonum", "google.golang.org/protobuf",
	"lightcone/experiments", "lightcone/models", "lightcone/sim/brief", "lightcone/sim/trace",
	"lightcone/protocols/classics", "lightcone/protocols/declare", "lightcone/protocols/generals",
	"lightcone/protocols/checkpoint", "lightcone/protocols/contention", "lightcone/protocols/detector", "lightcone/protocols/gossip",
	"lightcone/protocols/overload", "lightcone/protocols/primarybackup", "lightcone/protocols/quorum",
	"lightcone/protocols/consensus", "lightcone/protocols/kv", "lightcone/protocols/traffic",
	"lightcone/internal", "lightcone/sim/check", "lightcone/sim/measure", "lightcone/sim/property",
}

// compilerFlags returns the flags of the go command with which every engine is compiled.
func compilerFlags() []string {
	flags := []string{"-trimpath", "-buildvcs=false"}
	for _, path := range rare {
		flags = append(flags, "-gcflags="+path+"/...=-l")
	}
	return flags
}

func compile(dir, out string, args []string) ([]byte, error) {
	build := append([]string{"build", "-ldflags=-s -w", "-o", out}, compilerFlags()...)
	if _, err := goIn(dir, append(build, args...)...); err != nil {
		return nil, err
	}
	code, err := os.ReadFile(out)
	if err != nil {
		return nil, err
	}
	return compressed(code)
}

// compressed returns the contents of a .gz file, which the page decompresses.
func compressed(data []byte) ([]byte, error) {
	var small bytes.Buffer
	w, _ := gzip.NewWriterLevel(&small, 8) // the level is valid; the best level takes four times as long and saves 1%
	_, err := w.Write(data)
	err = errors.Join(err, w.Close())
	return small.Bytes(), err
}

func goIn(dir string, args ...string) (string, error) {
	var complaint strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = dir, &complaint
	cmd.Env = append(cmd.Environ(), "GOOS=js", "GOARCH=wasm")
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("site: go %s in %s: %w; building the page needs Go and the source\n%s", args[0], dir, err, complaint.String())
	}
	return strings.TrimSpace(string(out)), nil
}

// asEngine writes a build overlay that makes a program call engines.Main instead of command.Main, and returns the
// overlay's file name. The program then links its own protocols but not the command.
func asEngine(program, temp string) (string, error) {
	listed, err := goIn(".", "list", "-f", "{{range .GoFiles}}{{$.Dir}}/{{.}}\n{{end}}", program)
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	for name := range strings.SplitSeq(listed, "\n") {
		text, err := withPage(name)
		replace[name] = filepath.Join(temp, filepath.Base(name))
		if err = errors.Join(err, os.WriteFile(replace[name], text, 0o644)); err != nil {
			return "", err
		}
	}
	overlay := filepath.Join(temp, "overlay.json")
	data, _ := json.Marshal(map[string]any{"Replace": replace}) // strings cannot fail to marshal
	return overlay, os.WriteFile(overlay, data, 0o644)
}

// withPage returns the source of a Go file with package command replaced by package engines.
func withPage(name string) ([]byte, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
	if err != nil {
		return nil, err
	}
	for _, i := range file.Imports {
		if with := `"lightcone/cmd/engines"`; i.Path.Value == `"lightcone/cmd/command"` {
			if i.Name == nil {
				with = "command " + with
			}
			return slices.Concat(text[:i.Path.Pos()-file.FileStart], []byte(with), text[i.Path.End()-file.FileStart:]), nil
		}
	}
	return text, nil
}
