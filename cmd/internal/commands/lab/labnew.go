package lab

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/internal/exercise/course"
)

func (c *command) labNew() *cobra.Command {
	var inGo bool
	var number int
	var from string
	cmd := &cobra.Command{
		Use:   "new DIR",
		Short: "Write a small lab that works, to edit into your own",
		Long: `Write a notebook lab or a Go lab into a new or empty directory, with its check, a solution and a wrong answer. The lab is
named after the directory. Pass the directory as --lab to lab pack, which verifies the lab, or to lab grade.`,
		Args: cli.ExactArgs(1, "1: a new or empty directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := filepath.Clean(args[0])
			whole, err := filepath.Abs(dir)
			if err != nil {
				return fmt.Errorf("lightcone: %s: %w", dir, err)
			}
			var files course.Files
			switch {
			case inGo && cmd.Flags().Changed("number"):
				err = errors.New("--number is for a notebook, and a Go lab is named after its directory; omit --number or --go")
			case inGo:
				files, err = newGoLab(filepath.Base(whole), from)
			case number < 1 || number > 99:
				err = fmt.Errorf("--number is %d, want 1 to 99", number)
			default:
				files, err = course.NewNotebookLab(number, scenario.NameOf(whole))
			}
			if err != nil {
				return cli.Usage(cmd, fmt.Errorf("lightcone: %w", err))
			}
			if err := cli.WriteNew(dir, files); err != nil {
				return err
			}
			for _, name := range slices.Sorted(maps.Keys(files)) {
				fmt.Fprintln(c.Out, filepath.Join(dir, name))
			}
			fmt.Fprintf(c.Out, "Edit these files. To verify the lab and hand it out:\n  lightcone lab pack course --lab %s\n", folderArgument(dir))
			return nil
		},
	}
	f := cmd.Flags()
	f.BoolVar(&inGo, "go", false, "write a lab in Go instead of a notebook")
	f.IntVar(&number, "number", 20, "number of the notebook lab; the number of a built-in lab replaces that lab")
	f.StringVar(&from, "lightcone", "", "directory with lightcone's source, for a Go lab (default: the source of this program)")
	return cmd
}

func newGoLab(name, from string) (course.Files, error) {
	source, _ := cli.SourceOf(from)
	goMod, err := os.ReadFile(filepath.Join(source, "go.mod"))
	if err != nil {
		return nil, fmt.Errorf("a Go lab needs lightcone's source, and %s has no go.mod; %s", source, cli.NameTheSource)
	}
	return course.NewGoLab(name, source, goMod)
}

// folderArgument returns a directory as an argument of --lab that cannot be taken for the name of a lab.
func folderArgument(dir string) string {
	if dir == filepath.Base(dir) && dir != "." {
		dir = "./" + dir
	}
	return cli.PathArgument(dir)
}
