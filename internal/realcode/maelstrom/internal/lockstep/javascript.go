package lockstep

import (
	"embed"
	"path/filepath"
	"slices"
)

//go:embed shims/javascript/*.cjs
var javaScriptShim embed.FS

// openJavaScript runs a script with the shim preloaded.
func openJavaScript(path string, args []string) (Program, error) {
	dir, err := unpackFolder(javaScriptShim, "shims/javascript")
	if err != nil {
		return nil, err
	}
	shim := filepath.Join(dir, "lockstep.cjs")
	// With one thread in the pool, file operations finish in the order in which they started.
	c := command{runtime: JavaScript, env: []string{"TZ=UTC", "UV_THREADPOOL_SIZE=1"}}
	if w, ok := javaScript.wrapper(path); ok {
		c.argv, c.env = w.argv(w.interpreter+` --require "$LIGHTCONE_SHIM"`, args), append(c.env, "LIGHTCONE_SHIM="+shim)
		return c, nil
	}
	argv, err := javaScript.interpreter(path)
	if err != nil {
		return nil, err
	}
	c.argv = slices.Concat(argv, []string{"--require", shim, path}, args)
	return c, nil
}
