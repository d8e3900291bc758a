package cli

import (
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/internal/input/amount"
)

// typed is a flag value that accepts the ways people write numbers and durations: 1_000, 1e3, 010 for ten, 10min.
type typed struct{ pflag.Value }

// Set implements pflag.Value. Text that it does not recognize is passed on for the underlying value to reject.
func (t typed) Set(s string) error {
	switch t.Type() {
	case "duration":
		if plain, err := amount.PlainDuration(s); err == nil {
			s = plain
		}
	default:
		if n, err := amount.Natural(s); err == nil {
			s = strconv.FormatUint(n, 10)
		} else if n, err := amount.Whole(s); err == nil {
			s = strconv.FormatInt(n, 10)
		}
	}
	return t.Value.Set(s)
}

// TakeTyped wraps the numeric and duration flags of cmd and its subcommands in typed.
func TakeTyped(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "int", "int64", "uint64", "duration":
			f.Value = typed{f.Value}
			if f.DefValue == "0s" {
				f.DefValue = "" // pflag omits a zero default only for its own types
			}
		}
	})
	for _, c := range cmd.Commands() {
		TakeTyped(c)
	}
}
