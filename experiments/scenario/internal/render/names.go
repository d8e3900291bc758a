package render

import "lightcone/experiments/document"

// WantRole describes the roles that a fault may name, for an error.
func WantRole(name, protocol string, roles []string) string {
	if len(roles) == 0 {
		return "the number of a node, from 0: " + protocol + " has no roles"
	}
	return "the number of a node, from 0, or a role of " + protocol + ": " + document.OneOf(name, roles)
}
