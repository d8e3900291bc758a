//go:build !lightcone_handlers

package sim

// Without the runtime patch of simtest.Main, the hooks of ambient_on.go compile to nothing.
type (
	ambient     struct{}
	ambientNode struct{}
)

func (*ambient) attach(*World)        {}
func (*ambient) detach()              {}
func (*ambient) enterHandler(NodeID)  {}
func (*ambient) leaveHandler()        {}
func (*ambient) suspend()             {}
func (*ambient) resume()              {}
func (*ambient) blindSpots() []string { return nil }

func (*ambientNode) hasChosenOrder() bool { return false }
