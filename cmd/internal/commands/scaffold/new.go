package scaffold

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
)

// example holds the modules that new writes. The go command does not look into folders that begin with an underscore.
//
//go:embed all:_new all:_newstore
var example embed.FS

// The folders of example.
const (
	lockTemplate  = "_new"
	storeTemplate = "_newstore"
)

// exampleModule is the module name that the template's files use.
const exampleModule = "example.org/mine"

// Command returns the command new.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var module, from, classic string
	var library, store bool
	cmd := &cobra.Command{
		Use:   "new PATH",
		Short: "Create a Go module for a protocol of your own",
		Long: `Create a small Go module in a new or empty directory. It has a protocol, an invariant, a bug to plant, a test, a scenario,
and a copy of this command that knows the protocol. Its tests pass, and its README says what to try next.

With --store, the protocol is a replicated key-value store, which is ready for compare, tolerates and stress.

With --library, create a test module inside your own module instead, with an adapter for a library that has Step and Tick
methods. It pins your dependencies, and changes none of your files. Run it again to update the pins; your code is kept.`,
		Args: cli.ExactArgs(1, "1: a new or empty directory"),
		RunE: func(_ *cobra.Command, args []string) error {
			dir := filepath.Clean(args[0])
			if library && classic != "" {
				return errors.New("lightcone: --from copies a classic algorithm, but --library tests your own code; use only one")
			}
			if store && (library || classic != "") {
				return errors.New("lightcone: --store writes a store of its own, so it cannot be combined with --library or --from; use only one")
			}
			if library {
				return c.newLibrary(dir, module, from)
			}
			whole, err := filepath.Abs(dir)
			if err != nil {
				return fmt.Errorf("lightcone: %s: %w", dir, err)
			}
			if module == "" {
				module = path.Join(path.Dir(exampleModule), scenario.NameOf(whole))
			}
			var files map[string]string
			var commands []string
			if store {
				files, err = moduleFiles(storeTemplate, module, from, whole)
				commands = []string{"go test ./store", "go run . compare store raft --crash leader"}
			} else {
				files, commands, err = protocolModule(module, from, whole, classic)
			}
			if err != nil {
				return err
			}
			if err := cli.WriteNew(dir, files); err != nil {
				return err
			}
			fmt.Fprintf(c.Out, "Created %s in %s. See its README.md, or try:\n  cd %s\n  %s\n", module, dir, cli.PathArgument(dir), strings.Join(commands, "\n  "))
			return nil
		},
	}
	cmd.Flags().StringVar(&module, "module", "", "the module's path (default "+path.Dir(exampleModule)+"/ and the directory's name)")
	cmd.Flags().StringVar(&from, "lightcone", "", "the directory with lightcone's source (default: the source of this program)")
	cmd.Flags().StringVar(&classic, "from", "", "start from a copy of this classic algorithm (see lightcone list classics) instead of a small lock")
	cmd.Flags().BoolVar(&store, "store", false, "start from a replicated key-value store instead of a small lock")
	cmd.Flags().BoolVar(&library, "library", false, "create or update a test module for the module that encloses PATH")
	return cmd
}

// protocolModule returns the files of a module with the lock, or with a classic unless that is "", and the commands to try first.
func protocolModule(module, from, dir, classic string) (files map[string]string, commands []string, err error) {
	files, err = moduleFiles(lockTemplate, module, from, dir)
	bug := "late"
	if err == nil && classic != "" {
		bug, err = fromClassic(files, module, classic)
	}
	return files, []string{"go test ./...", "go run . hunt --set params.bug=" + bug}, err
}

// moduleFiles returns the files of a new module, by name.
func moduleFiles(template, module, from, dir string) (map[string]string, error) {
	mod, sum, err := requirements(module, from, dir)
	if err != nil {
		return nil, err
	}
	files := map[string]string{"go.mod": mod, "go.sum": sum}
	root, err := fs.Sub(example, template)
	if err != nil {
		return nil, err
	}
	named := strings.NewReplacer(exampleModule, module, "# mine\n", "# "+path.Base(module)+"\n", "// Command mine ", "// Command "+path.Base(module)+" ")
	err = fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(root, name)
		files[name] = named.Replace(string(text))
		return err
	})
	return files, err
}
