package cli

import "strings"

// LinesOf returns the lines that a function would print on this screen, without color.
func (c *Env) LinesOf(write func(*Env)) []string {
	var text strings.Builder
	write(&Env{Catalog: c.Catalog, Name: c.Name, Invocation: c.Invocation, Out: &text, Err: c.Err, width: c.Width()})
	if text.Len() == 0 {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
}
