// Package carried lets a store and kv.Client exchange a causal context that is no part of package kv's API.
package carried

// Slot is embedded in a message under an unexported name.
type Slot struct {
	held Held
}

// Held is the content of a Slot.
type Held struct {
	Returns bool // in a request: the client returns the context of each response
	Context any  // a pointer, so that messages stay comparable; nil for none
}

func (s *Slot) content() *Held { return &s.held }

// In returns the content of a message's Slot.
func In(message interface{ content() *Held }) *Held { return message.content() }
