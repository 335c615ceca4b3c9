package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// oddNode gives the traits of a scenario's shape their effect. A threshold applies at every boot. Any other trait is an
// entry in the record of faults, and is the base to which the timeline's settings apply. It is open during the
// timeline, and again during a test that follows it.
type oddNode struct {
	// Odd has only the traits that the subject supports.
	shape.Odd
	effect.Degrees
	// active holds the traits whose latest entry is open.
	active  shape.Traits
	entries []traitEntry
	holds   []sim.CutID
}

type traitEntry struct {
	trait shape.Traits
	*fault.Fault
}

func (p *Play) initShape() {
	if odd := p.Scenario.Shape; odd.Traits != 0 {
		p.odd.Odd = odd.Without(^effect.Traits(p.subject, p.Scenario, faultmodel.Selection{}, odd.Traits))
		p.odd.Degrees = effect.DegreesOf(p.subject, p.Scenario)
	}
}

// scheduleShape lets the traits begin once the cluster has formed, unless the scenario only leads up to a test.
func (p *Play) scheduleShape() {
	s := p.Scenario
	onlyTests := script.EndsInTest(s) && !script.HasTimeline(s) && s.Clients.Count == 0
	if p.odd.Traits == 0 || onlyTests {
		return
	}
	p.World.At(max(p.World.Now(), p.caps.Startup, p.caps.Cluster.FormedBy(s.Cluster.Nodes)), func() {
		if !p.timeline.closed {
			p.BeginTraits(shape.All)
		}
	})
}

// Odd returns the odd node, with the traits that the subject supports.
func (p *Play) Odd() shape.Odd { return p.odd.Odd }

// ActiveTraits returns the traits that have begun and not ended.
func (p *Play) ActiveTraits() shape.Traits { return p.odd.active }

// has reports whether a node currently has a trait.
func (o *oddNode) has(id raftdef.NodeID, trait shape.Traits) bool {
	return o.active.Has(trait) && id == o.Node
}

// entry returns the latest entry of a trait, or nil.
func (o *oddNode) entry(trait shape.Traits) *fault.Fault {
	for _, e := range slices.Backward(o.entries) {
		if e.trait == trait {
			return e.Fault
		}
	}
	return nil
}

// BeginTraits starts those of some traits that the odd node has, and that are not active.
func (p *Play) BeginTraits(some shape.Traits) {
	o, record := &p.odd, p.World.Faults()
	for _, row := range (some & o.Traits &^ o.active &^ shape.Compaction).Rows() {
		f := &fault.Fault{Origin: fault.Shape, Kind: row.Name, Text: o.describe(row.Trait), Nodes: []raftdef.NodeID{o.Node}}
		p.Watch.Note("%s", f.Text)
		o.active |= row.Trait
		o.entries = append(o.entries, traitEntry{row.Trait, record.Open(f)})
		record.Attach(f)
		switch {
		case row.Trait == shape.SyncsSlowly:
			record.Await(f, fault.Sync)
		case row.Trait.Has(shape.Timing):
			f.Effects++
		case row.Trait.Has(shape.OneWay):
			f.Selective = true
		}
		record.Apply(f, func() { p.updateTrait(row.Trait) })
	}
}

// EndTraits ends those of some traits that are active, and reports whether there were any.
func (p *Play) EndTraits(some shape.Traits) bool {
	o, record := &p.odd, p.World.Faults()
	ended := some & o.active
	for _, row := range ended.Rows() {
		p.Watch.Note("the trait %s of %v ends", row.Name, o.Node)
		o.active &^= row.Trait
		record.Apply(o.entry(row.Trait), func() { p.updateTrait(row.Trait) })
		record.Close(o.entry(row.Trait))
	}
	return ended != 0
}

func (o *oddNode) describe(trait shape.Traits) string {
	switch trait {
	case shape.SyncsSlowly:
		return fmt.Sprintf("each sync of %v takes up to %v", o.Node, o.Sync)
	case shape.AppliesSlowly:
		return fmt.Sprintf("%v takes up to %v to apply each entry", o.Node, o.Apply)
	case shape.RepliesLate:
		return fmt.Sprintf("each message from %v takes %v longer", o.Node, o.Delay)
	case shape.TimesOutEarly:
		return fmt.Sprintf("the clock of %v runs %d%% fast, so that it times out early", o.Node, o.FastDrift/10_000)
	case shape.TimesOutLate:
		return fmt.Sprintf("the clock of %v runs %d%% slow, so that it times out late", o.Node, -o.SlowDrift/10_000)
	case shape.LosesReplies:
		return fmt.Sprintf("the replies of %v to its leader do not arrive", o.Node)
	default:
		return fmt.Sprintf("no Raft message reaches %v", o.Node)
	}
}

// updateTrait changes the simulation after a trait has begun or ended.
func (p *Play) updateTrait(trait shape.Traits) {
	w, id := p.World, p.odd.Node
	switch {
	case trait == shape.SyncsSlowly:
		disk := w.Disk(id)
		disk.SyncLatency = p.Disk(id).SyncLatency
		w.SetDisk(id, disk)
	case trait == shape.AppliesSlowly:
		p.paceApply(id, w.Process(id))
	case trait == shape.RepliesLate:
		p.updateDelay()
	case trait.Has(shape.Timing):
		w.SetClock(id, sim.Clock{Drift: p.Drift(id)})
	default:
		p.updateOneWay(trait)
	}
}

// updateDelay adds the delay to the links from the odd node, or removes it. Healed links no longer follow the timeline.
func (p *Play) updateDelay() {
	for from, to := range p.links {
		if from != p.odd.Node {
			continue
		}
		link, layers := p.layeredLink(from, to)
		if p.timeline.healed[from] {
			link, layers = p.World.Link(to, from), nil
			link.Latency = p.OddLatency(from, link.Latency)
			if p.odd.has(from, shape.RepliesLate) {
				p.odd.entry(shape.RepliesLate).Effects++ // a healed node runs, so it sends
			}
		}
		p.World.SetLink(from, to, link)
		p.World.LayerLink(from, to, layers)
	}
}

// updateOneWay holds messages instead of cutting links, so that a `heal` does not end the trait, and so that TCP still
// works in the other direction. When it ends they are lost, unless TCP would retransmit them.
func (p *Play) updateOneWay(trait shape.Traits) {
	o, w := &p.odd, p.World
	names := script.MessageNames()
	if trait == shape.LosesReplies {
		names = []string{raftdef.MsgAppendReply.String(), raftdef.MsgInstallReply.String()}
	}
	for from, to := range p.links {
		switch {
		case trait == shape.LosesReplies && from != o.Node, trait == shape.HearsNothing && to != o.Node:
		case o.active.Has(trait):
			o.holds = append(o.holds, w.HoldSome(from, to, strings.Join(names, " ")))
		case !p.caps.Has(capability.Streams):
			w.LoseHeld(from, to, func(m sim.Message) bool { return slices.Contains(names, name(m)) })
		}
	}
	if !o.active.Has(trait) {
		for _, hold := range o.holds {
			w.Undo(hold)
		}
		o.holds = nil
	}
}

// options returns a node's options before any entry of the timeline.
func (o *oddNode) options(id raftdef.NodeID, usual *script.Cluster) *script.Cluster {
	if id != o.Node || !o.Traits.Has(shape.Compaction) {
		return usual
	}
	own := *usual
	own.SnapshotEvery = o.LateEvery
	if o.Traits.Has(shape.CompactsEarly) {
		own.SnapshotEvery, own.SnapshotKeep = o.EarlyEvery, 0
	}
	return &own
}

// disk returns a node's disk before any entry of the timeline.
func (o *oddNode) disk(id raftdef.NodeID, disk sim.Disk) sim.Disk {
	if o.has(id, shape.SyncsSlowly) {
		disk.SyncLatency = longer(disk.SyncLatency, sim.Range{Min: o.Sync / 2, Max: o.Sync})
	}
	return disk
}

// OddDrift returns the drift that the shape currently gives a node's clock.
func (p *Play) OddDrift(id raftdef.NodeID) int64 {
	switch {
	case p.odd.has(id, shape.TimesOutEarly):
		return p.odd.FastDrift
	case p.odd.has(id, shape.TimesOutLate):
		return p.odd.SlowDrift
	}
	return 0
}

// OddLatency adds the shape's current delay to the latency of a link from a node.
func (p *Play) OddLatency(from raftdef.NodeID, latency sim.Range) sim.Range {
	if p.odd.has(from, shape.RepliesLate) {
		return sim.Range{Min: latency.Min + p.odd.Delay, Max: latency.Max + p.odd.Delay}
	}
	return latency
}

// Slowness returns how much longer than the others the odd node currently may take to answer a request.
func (p *Play) Slowness() (extra time.Duration) {
	o := &p.odd
	if o.active.Has(shape.SyncsSlowly) {
		extra += 4 * o.Sync
	}
	if o.active.Has(shape.AppliesSlowly) {
		extra += o.Apply
	}
	if o.active.Has(shape.RepliesLate) {
		extra += 2 * o.Delay // a connection may have to be made first
	}
	return extra
}

// TraitGap returns the gap unless a trait of the scenario has had an effect.
func (p *Play) TraitGap(trait shape.Traits) capability.Gap {
	o := &p.odd
	affected := slices.ContainsFunc(o.entries, func(e traitEntry) bool { return e.trait == trait && e.Effects > 0 })
	switch {
	case !o.Traits.Has(trait):
		return effect.Trait(p.subject, p.Scenario, faultmodel.Selection{}, trait)
	case p.World.Boots(o.Node) == 0:
		return capability.Gap{Reason: o.Node.String() + " never started", Remedy: "choose another node"}
	case trait.Has(shape.Compaction):
		return p.thresholdGap(trait)
	case o.entry(trait) == nil && trait.Has(shape.Disruptive) && script.EndsInTest(p.Scenario):
		return capability.Gap{Reason: "it applies to a timeline or an activity, and neither ran", Remedy: "add one"}
	case !affected:
		return capability.Gap{
			Reason: o.Node.String() + " did nothing that it affects", Remedy: "add clients, or choose another node",
		}
	}
	return capability.Gap{}
}

// thresholdGap returns the gap unless the odd node's log has reached the lower of the two snapshot thresholds.
func (p *Play) thresholdGap(trait shape.Traits) capability.Gap {
	lower := p.Scenario.Cluster.SnapshotEvery
	if trait == shape.CompactsEarly {
		lower = p.odd.EarlyEvery
	}
	if max(int(p.Watch.Commit), int(p.clients.Counts().Written)) < lower {
		return capability.Gap{Reason: "too few entries were committed for a snapshot", Remedy: "add clients that write"}
	}
	sent, decoded := p.Watch.Wire(p.odd.Node)
	showsLog := p.caps.Has(capability.Logs) || decoded && sent.IndexesKnown && !sent.AckUnknown
	if showsLog && int(p.Watch.Status(p.Watch.Node(p.odd.Node)).LastIndex) < lower {
		return capability.Gap{
			Reason: "the log of " + p.odd.Node.String() + " was too short for a snapshot", Remedy: "let it take part",
		}
	}
	return capability.Gap{}
}
