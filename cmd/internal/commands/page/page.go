package page

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/web/site"
)

// paging holds the flags of page and serve.
type paging struct {
	scenarios []string
	tours     []string
	from      string
}

func (p *paging) flags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&p.scenarios, "scenario", nil, "add a scenario to the page; the first one is shown when the page opens (default: the scenario.yaml in the current directory, if any)")
	cmd.Flags().StringArrayVar(&p.tours, "tour", nil, "add a guided tour to the start page (docs/reference/diagrams-and-web-page.md has the format)")
	cmd.Flags().StringVar(&p.from, "lightcone", "", "the directory with lightcone's source (default: the source of this program)")
}

// Command returns the command page.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var p paging
	cmd := &cobra.Command{
		Use:   "page DIR",
		Short: "Write the interactive web page as static files",
		Long: `Write a web page that runs scenarios in the browser, with all of this program's protocols. Any web server can serve it, and
no data leaves the browser. A release archive includes the compiled simulator. Otherwise this command compiles it, which
needs Go and takes a minute or two the first time.`,
		Args: cli.ExactArgs(1, "1: a directory for the files"),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := cli.CanSave(args[0], resultdir.Page); err != nil {
				return err
			}
			files, err := c.pageFiles(p)
			if err != nil {
				return err
			}
			if err := cli.Uninterrupted(func() error { return result.Save(args[0], files) }); err != nil {
				return err
			}
			fmt.Fprintf(c.Out, "the page is in %s: copy it to a web server, or\n  %s\n", args[0], c.CommandOn("serve", args[0]))
			return nil
		},
	}
	p.flags(cmd)
	return cmd
}

// ServeCommand returns the command serve.
func ServeCommand(env *cli.Env) *cobra.Command {
	c := &command{env}
	var p paging
	var port int
	cmd := &cobra.Command{
		Use:   "serve [DIR]",
		Short: "Serve the interactive web page on this machine",
		Long:  "Serve the web page on the loopback interface until interrupted. With DIR, serve the files that lightcone page wrote there.",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 || len(args) == 1 && len(p.scenarios)+len(p.tours) > 0 {
				return cli.Usage(cmd, errors.New("lightcone: serve takes either one directory written by lightcone page, or --scenario and --tour"))
			}
			l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
			if err != nil {
				return fmt.Errorf("lightcone: --port is %d, want a free port, or 0 to pick one: %w", port, err)
			}
			defer l.Close()
			folder, err := c.pageFolder(p, args)
			if err != nil {
				return err
			}
			fmt.Fprintf(c.Out, "the page is at http://%s/ until Ctrl-C\n", l.Addr())
			return (&http.Server{Handler: site.Handler(folder), ReadHeaderTimeout: time.Minute}).Serve(l)
		},
	}
	p.flags(cmd)
	cmd.Flags().IntVar(&port, "port", 8417, "the port to listen on; 0 picks a free one")
	return cmd
}

func (c *command) pageFolder(p paging, dir []string) (fs.FS, error) {
	if len(dir) == 0 {
		files, err := c.pageFiles(p)
		return site.InMemory(files), err
	}
	if _, err := os.Stat(filepath.Join(dir[0], "stage.html")); err != nil {
		return nil, fmt.Errorf("lightcone: %s holds no page, want a directory written by lightcone page; pass a scenario with --scenario", dir[0])
	}
	return os.DirFS(dir[0]), nil
}

func (c *command) pageFiles(p paging) ([]result.File, error) {
	s := site.Site{Catalog: c.Catalog, Own: c.Own, Program: "."}
	if built, ok := debug.ReadBuildInfo(); ok && built.Path != "command-line-arguments" {
		s.Program = built.Path
	}
	if s.Source, _ = cli.SourceOf(p.from); !filepath.IsAbs(s.Source) { // built with -trimpath: try the module in the current directory
		s.Source = "."
	}
	if p.from == "" {
		s.Compiled = cli.Unpacked("page", "wasm_exec.js")
	}
	if len(p.scenarios) == 0 && cli.HasScenario(".") {
		p.scenarios = []string{"."}
	}
	var errs error
	for _, name := range p.scenarios {
		one, _, err := c.Catalog.Open(name)
		if err == nil && one.IsExternal() {
			err = fmt.Errorf("lightcone: the nodes of %s are programs, which a web page cannot start; use run or hunt", one.Name)
		}
		if err == nil {
			c.SayWhichScenario(one)
		}
		s.Scenarios, errs = append(s.Scenarios, one), errors.Join(errs, err)
	}
	tours, err := site.ReadTours(c.Catalog, p.tours...)
	if s.Tours, errs = tours, errors.Join(errs, err); errs != nil {
		return nil, errs
	}
	s.Progress = c.showCompiling
	if cli.IsTerminal(c.Err) && s.Compiles() {
		defer fmt.Fprint(c.Err, "\r\x1b[K")
	}
	files, err := s.Files()
	lacksSource := s.Source == "." && s.Compiled == "" && len(s.Own) == 0 // own protocols are compiled in their module
	if err != nil && lacksSource {
		err = fmt.Errorf("%w\nlightcone: keep the release archive's page/ and source/ next to the program, or %s", err, cli.NameTheSource)
	}
	return files, err
}

// showCompiling reports how many simulators are compiled. A terminal gets one line that is rewritten.
func (c *command) showCompiling(done, all int) {
	format := "%s\n"
	if cli.IsTerminal(c.Err) {
		format = "\r\x1b[K%s"
	}
	line := fmt.Sprintf("compiling the simulators: %d of %d done", done, all)
	if done == 0 {
		line += " (the first may take a minute)"
	}
	fmt.Fprintf(c.Err, format, line)
}
