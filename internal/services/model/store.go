package services

import "strconv"

// The low versionBits bits of a version count the writes to its key. The bits above hold the store's index plus one.
const versionBits = 48

// secondHand is a flag bit on a value's version number. It marks a value that was not read directly from its store, and
// so may be stale.
const secondHand = 1 << 63

func copied(version uint64) uint64 {
	if version == 0 {
		return 0
	}
	return version | secondHand
}

// takeVersion records the version that a call returned. A response carries only one version: the first that may be
// stale or, if there is no such version, the first of all.
func (p *instance) takeVersion(t *task, version uint64) {
	if t.is.version == 0 || version&^t.is.version&secondHand != 0 {
		t.is.version = version
	} else {
		p.recorder.wrote(t.is.errand, version)
	}
}

// stored reads a number from disk, and returns its key and its value. The value is 0 if the record is missing or
// damaged.
func (p *instance) stored(kind string, of uint64) (name string, n uint64) {
	name = kind + strconv.FormatUint(of, 10)
	v, _ := p.env.Recall(name)
	n, _ = v.(uint64)
	return name, n
}

// access reads or writes a key of a Store or a Replica. fresh is false for a duplicate write.
func (p *instance) access(t *task, fresh bool) {
	name, version := p.stored("k", uint64(t.is.key))
	version = version&(1<<versionBits-1) | uint64(p.origin+1)<<versionBits
	switch {
	case t.is.flags&isCopy != 0:
		p.env.Persist(name, max(version, t.is.token))
	case t.is.flags&isWrite != 0 && p.Store && fresh:
		version++
		p.env.Persist(name, version)
		p.replicate(errand{token: version, key: t.is.key, flags: isWrite | isCopy})
	case t.is.flags&isWrite == 0 && !p.Store:
		version = copied(version)
	}
	t.is.version = version
}

// replicate sends a write to every instance of every replica, each after its lag.
func (p *instance) replicate(write errand) {
	for _, e := range p.copies {
		for _, id := range e.to.nodes {
			c := p.newCall(e, write, nil)
			c.is.only, c.is.timer = id, p.env.After(draw(e.to.Replica.Lag, p.env.Rand()), c.tag)
		}
	}
}

// takeEffect reports whether a write takes effect. The effect and its token are a single disk record, so a crash loses
// both or neither.
func (p *instance) takeEffect(t *task) bool {
	token := mixed(t.is.token, uint64(t.is.key))
	name, times := p.stored("effect ", token)
	known := times > 0
	if p.model.system.Bug == VolatileTokens {
		if p.tokens == nil {
			p.tokens = map[uint64]bool{}
		}
		known, p.tokens[token] = p.tokens[token], true
	}
	if known && p.Effects == EffectsOnce {
		p.env.Persist(name, times) // the response waits until the first write is durable
		return false
	}
	p.env.Persist(name, times+1)
	p.recorder.effect(token, times > 0)
	return true
}
