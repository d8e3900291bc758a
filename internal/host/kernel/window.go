package kernel

// Window is a moment at which a crash is likely to expose a bug.
type Window uint8

// The windows that the kernel can see.
const (
	UnsyncedSend Window = iota // a node has sent data while a change to its files is not synced
	SyncStarted                // a sync is in flight
	SyncDone                   // a sync has just completed
	NameChanged                // a file was renamed or removed
	RoleChanged
	Restarted
	Windows // the number of windows
)

// enters reports that the process has entered a window, in the current event.
func (p *process) enters(w Window) {
	if p.m.cfg.Window != nil {
		p.m.cfg.Window(p.node.id, w)
	}
}
