// Package unread lets kv.Client tell a store that a response has not arrived. That is no part of package kv's API.
package unread

// Mark is embedded in a request under an unexported name. Its zero value is the usual case, so that a request equals a
// literal with the same exported fields.
type Mark struct {
	isSet bool
}

func (m *Mark) mark() *Mark { return m }

// request is a pointer to a kv.Request.
type request interface{ mark() *Mark }

// Set says that the client has not received the result of its previous get of this key from this server.
func Set(r request) { r.mark().isSet = true }

// IsSet reports whether a request has the mark.
func IsSet(r request) bool { return r.mark().isSet }
