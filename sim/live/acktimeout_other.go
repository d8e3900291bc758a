//go:build !(linux || darwin)

package live

// setAckTimeout does nothing, since the other systems have no common option for it.
func setAckTimeout(uintptr) error { return nil }
