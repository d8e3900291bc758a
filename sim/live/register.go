package live

import (
	"fmt"
	"regexp"
	"time"

	"lightcone/sim"
	"lightcone/sim/live/internal/codec"
)

func init() {
	Register(map[string]any{
		"sim.Local":     sim.Local(0),
		"sim.NodeID":    sim.NodeID(0),
		"sim.Words":     sim.Words{},
		"time.Duration": time.Duration(0),
	})
}

// Register declares the types of messages and stored values, and of the values in their interface fields, by an example of
// each. Call it in an init function that the program and its tests share. Timer tags, notes, a node's messages to itself, and
// Go's basic types need no declaration.
//
// Files know a type by its name without the package. An argument of type map[string]any, such as raft.Types(), gives its own
// name to each of its examples. Use that to tell two types of one name apart, or to keep the stored name of a renamed type.
// Files also know a field by its name, and [Run] refuses a file with a field that its type lacks.
//
// Register panics if a type has a field that cannot be encoded, such as an unexported one. A field with the tag `live:"-"`, such
// as a cache, is neither sent nor stored.
func Register(examples ...any) {
	for _, example := range examples {
		named, hasNames := example.(map[string]any)
		if !hasNames {
			named = map[string]any{qualifier.ReplaceAllString(fmt.Sprintf("%T", example), ""): example}
		}
		for name, v := range named {
			if err := codec.Register(name, v); err != nil {
				panic("live: Register: " + err.Error())
			}
		}
	}
}

// qualifier matches the package before the name of a type. In a type argument, that is its whole path.
var qualifier = regexp.MustCompile(`[\pL\pN_./~%-]+\.`)
