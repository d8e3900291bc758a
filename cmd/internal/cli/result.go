package cli

import "lightcone/experiments/result"

// Result is the answer of a command.
type Result struct {
	// Data gives the files to save, and is printed as JSON.
	Data interface{ ResultFiles() ([]result.File, error) }
	// Paths is the field of Data that lists the saved files in JSON.
	Paths    *[]string
	AsJSON   bool
	Print    func(saved []result.File) // prints the text for people
	ExitCode int
}

// Finish saves a result, sets the exit code, and prints the result as text or as JSON.
func (c *Env) Finish(dir string, r Result) error {
	files, err := c.SaveResults(dir, r.Data)
	if err != nil {
		return err
	}
	return c.present(dir, files, r)
}

func (c *Env) present(dir string, saved []result.File, r Result) error {
	c.Code = r.ExitCode
	if !r.AsJSON {
		r.Print(saved)
		return nil
	}
	*r.Paths = Paths(dir, saved)
	_, err := c.Out.Write(result.Indented(r.Data))
	return err
}
