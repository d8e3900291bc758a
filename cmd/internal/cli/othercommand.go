package cli

// OtherCommandError refuses a command line that another command would take.
type OtherCommandError struct {
	Err  error
	Line []string // the arguments, beginning with that command's name
}

func (e *OtherCommandError) Error() string { return e.Err.Error() }

func (e *OtherCommandError) Unwrap() error { return e.Err }
