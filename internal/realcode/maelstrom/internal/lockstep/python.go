package lockstep

import (
	"embed"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

//go:embed shims/python/*.py
var pythonShim embed.FS

// isolating matches the options with which Python ignores PYTHONPATH or sitecustomize.
var isolating = regexp.MustCompile(`^( +-\w+)*? +-[a-zBO]*[EIS]`)

// openPython runs a script with the shim as its sitecustomize module.
func openPython(path string, args []string) (Program, error) {
	shim, err := unpackFolder(pythonShim, "shims/python")
	if err != nil {
		return nil, err
	}
	c := command{runtime: Python, env: []string{"TZ=UTC"}}
	var options string
	if w, ok := python.wrapper(path); ok {
		// The script may set PYTHONPATH itself, so the shim is added last.
		const launch = `/bin/sh -c 'PYTHONPATH="$LIGHTCONE_SHIM${PYTHONPATH:+:$PYTHONPATH}" exec "$@"' sh `
		c.argv, c.env, options = w.argv(launch+w.interpreter, args), append(c.env, "LIGHTCONE_SHIM="+shim), w.after
	} else {
		argv, err := python.interpreter(path)
		if err != nil {
			return nil, err
		}
		if more := os.Getenv("PYTHONPATH"); more != "" {
			shim += string(os.PathListSeparator) + more
		}
		c.argv, c.env, options = slices.Concat(argv, []string{path}, args), append(c.env, "PYTHONPATH="+shim), " "+strings.Join(argv[1:], " ")
	}
	if isolating.MatchString(options) {
		return nil, &unavailable{"It runs Python with -E, -I or -S, which keep the lockstep shim from loading."}
	}
	return pythonCommand{c}, nil
}

// pythonCommand also seeds the hashes of strings, which Python fixes before the shim loads.
type pythonCommand struct{ command }

func (p pythonCommand) Start(o Options) (Node, error) {
	p.env = append(slices.Clip(p.env), fmt.Sprint("PYTHONHASHSEED=", uint32(o.Seed^o.Seed>>32)))
	return p.command.Start(o)
}
