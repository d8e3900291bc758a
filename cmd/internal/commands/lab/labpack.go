package lab

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/exercise/course"
)

type packOptions struct {
	labs                                    []string
	secret, course, roster, source, program string
	noGradescope                            bool
}

func (c *command) labPack() *cobra.Command {
	var o packOptions
	cmd := &cobra.Command{
		Use:   "pack DIR",
		Short: "Write a student folder and a teacher folder for a course",
		Long: `Write two folders into a new or empty directory. The student folder has the labs and set-up instructions, and no solutions.
The teacher folder has the solutions, a Gradescope autograder, and a course.json with the course's key, which grading needs.

A student's id and the course's secret select that student's parameters. With a class list, the grader knows whose hand-in
it reads, and up to 288 students all get different parameters.

--lab also takes a folder with labs of your own, as lab new writes it. Packing then verifies that each solution earns all
points, and that the blank lab and the wrong answers fail. This needs what lab grade needs.`,
		Args: cli.ExactArgs(1, "1: a new or empty directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			taught, err := o.readCourse()
			choice, choiceErr := chooseLabs(o.labs, taught.Own)
			taught.Labs = choice.names
			if len(o.labs) == 0 {
				taught.Labs = choice.all().Names()
			}
			program, programErr := o.readProgram()
			source, sourceErr := choice.goSource(o.source, taught.Labs)
			if sourceErr != nil {
				sourceErr = fmt.Errorf("lightcone: %w, or choose only notebooks with --lab", sourceErr)
			}
			if err := errors.Join(err, choiceErr, programErr, sourceErr); err != nil {
				return cli.Usage(cmd, err)
			}
			if err := cli.WriteNew(args[0], nil); err != nil { // refuse a directory that is in use before the slow verification
				return err
			}
			if ok, err := c.prepareLabs(choice, source, true); !ok {
				return err
			}
			taught.Own = choice.own
			files, err := taught.Pack(source, program)
			if err != nil {
				return fmt.Errorf("lightcone: %w", err)
			}
			if err := cli.WriteNew(args[0], files); err != nil {
				return err
			}
			fmt.Fprintf(c.Out, "Packed labs: %s\n", strings.Join(taught.Labs, ", "))
			for _, lab := range choice.own.Names() {
				if slices.Contains(taught.Labs, lab) && slices.Contains(choice.builtIn.Names(), lab) {
					fmt.Fprintf(c.Out, "In this course, your lab %s replaces the built-in one.\n", lab)
				}
			}
			if n := taught.Size(); n > 0 {
				fmt.Fprintf(c.Out, "Students in the class list: %d\n", n)
				if earlier, err := course.Read(o.course); err == nil && n > earlier.Size() {
					fmt.Fprintf(c.Out, "Added students: %d. Their parameters change, so they need the new student folder.\n", n-earlier.Size())
				}
				if !slices.ContainsFunc(taught.Class, func(s course.Student) bool { return len(s.Names) > 0 }) && o.roster != "" {
					fmt.Fprintln(c.Out, `The list has no names, which the downloads of Canvas and Moodle need. To add them, give it a column "name".`)
				}
			}
			fmt.Fprintf(c.Out, "Hand out %s. Keep %s, and see its README.md.\n", filepath.Join(args[0], "student"), filepath.Join(args[0], "teacher"))
			if slices.Contains(taught.Labs, "election") && slices.Contains(taught.Labs, "replication") {
				fmt.Fprintln(c.Out, "The replication lab's skeleton solves the election lab. To grade both, pack them separately with --lab.")
			}
			if program == nil && !o.noGradescope {
				fmt.Fprintln(c.Out, "There is no Gradescope autograder. To get one, pass the lightcone command for Linux on amd64 as --linux-command.")
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.labs, "lab", nil, "labs to hand out, such as 1,3,election, and folders with your own (default: all)")
	f.StringVar(&o.roster, "roster", "", "class list: a CSV export from Canvas, Moodle or Gradescope, or one student id on each line")
	f.StringVar(&o.secret, "secret", "", "text that selects the course's parameters (default: random)")
	f.StringVar(&o.course, "course", "", "course.json of an earlier teacher folder, whose students keep their parameters")
	f.StringVar(&o.source, "lightcone", "", "directory with lightcone's source, for the Go labs (default: the source of this program)")
	f.StringVar(&o.program, "linux-command", "", "lightcone command for Linux on amd64, for Gradescope (default: this program, if it is that)")
	f.BoolVar(&o.noGradescope, "no-gradescope", false, "write no Gradescope autograder")
	return cmd
}

// readCourse returns the course that the options describe, apart from its choice of labs, and all problems with them.
func (o packOptions) readCourse() (course.Course, error) {
	var problems []error
	taught := course.New(o.secret)
	if o.course != "" && o.secret != "" {
		problems = append(problems, errors.New("lightcone: --course and --secret both select the parameters, want only one of them"))
	} else if o.course != "" {
		if earlier, err := course.Read(o.course); err != nil {
			problems = append(problems, fmt.Errorf("lightcone: --course: %w", err))
		} else if o.roster != "" && earlier.Size() == 0 {
			problems = append(problems, fmt.Errorf("lightcone: %s has no class list, so adding one would change every student's "+
				"parameters; omit --roster to keep them, or omit --course to start a new course", o.course))
		} else {
			taught = earlier
		}
	}
	if o.roster != "" {
		students, err := readRoster(o.roster)
		problems = append(problems, err)
		if err := taught.Enroll(students); err != nil {
			problems = append(problems, fmt.Errorf("lightcone: %s: %w", o.roster, err))
		}
	}
	return taught, errors.Join(problems...)
}

func readRoster(name string) ([]course.Student, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("lightcone: --roster: %w", err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, course.MaxRosterBytes+1))
	if err != nil {
		return nil, fmt.Errorf("lightcone: --roster: %w", err)
	}
	return course.ReadRoster(name, data)
}

// readProgram returns the command that Gradescope will run, or nil if there is none.
func (o packOptions) readProgram() (program []byte, err error) {
	name := o.program
	if o.noGradescope || name == "" && (runtime.GOOS != "linux" || runtime.GOARCH != "amd64") {
		return nil, nil
	}
	if name == "" {
		if name, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("lightcone: %w", err)
		}
	}
	if program, err = os.ReadFile(name); err != nil {
		return nil, fmt.Errorf("lightcone: --linux-command: %w", err)
	}
	if file, err := elf.NewFile(bytes.NewReader(program)); err != nil || file.Machine != elf.EM_X86_64 {
		return nil, fmt.Errorf("lightcone: --linux-command is %s, want the program lightcone from the linux-amd64 archive", name)
	}
	return program, nil
}
