package main

import (
	"strings"

	"github.com/anishathalye/porcupine"
)

// apply is the sequential specification. It returns the point after the operation, and whether the
// operation's condition holds. A read's condition is that the point is what it found.
func apply(op operation, before point) (point, bool) {
	matches := before.exists() && before.Payload == op.Expected
	switch op.Kind {
	case read:
		return before, before == op.Found
	case upsert:
		return point{op.Value, op.Value}, true
	case insert:
		return point{op.Value, op.Value}, !before.exists()
	case upsertIf:
		return point{op.Value, op.Value}, matches
	case set:
		return point{before.Vector, op.Value}, before.exists()
	case setIf:
		return point{before.Vector, op.Value}, matches
	case remove:
		return point{}, true
	case removeIf:
		return point{}, matches
	}
	panic("unknown kind " + op.Kind)
}

// explain returns the point after the operation, and whether its outcome is possible. An unknown
// write is taken to have an effect.
func explain(op operation, before point) (point, bool) {
	after, holds := apply(op, before)
	if op.Outcome == unmet {
		return before, !holds
	}
	return after, holds
}

// step is an input of the model.
type step struct {
	operation
	end   bool // marks the end of the history, after which unknown writes have no effect
	index int  // of an unknown write, in state.applied
	twin  int  // index of the previous unknown write that is interchangeable with this one, or -1
}

// state is a point, and what limits the placement of unknown writes.
//
// If unknown writes could go anywhere, the search would try each subset of them. Two rules avoid
// that without losing a linearization:
//
//  1. An unknown write goes only directly before a step that would be impossible without it. No
//     read has seen its value, so anywhere else it can be postponed or left out.
//  2. Interchangeable unknown writes are used in the order of their calls.
type state struct {
	current  point
	certain  point  // the point after the last step with a known outcome
	assuming bool   // whether the last step was an unknown write
	applied  string // one byte per unknown write: 1 if it has taken effect
	ended    bool
}

func (s state) next(in step) (state, bool) {
	if s.ended {
		return s, true
	}
	if in.end {
		s.ended = true
		return s, !s.assuming
	}
	after, possible := explain(in.operation, s.current)
	if !possible {
		return s, false
	}
	if _, possibleWithout := explain(in.operation, s.certain); s.assuming && possibleWithout {
		return s, false
	}
	if in.Outcome != unknown {
		return state{current: after, certain: after, applied: s.applied}, true
	}
	if in.twin >= 0 && s.applied[in.twin] == 0 {
		return s, false
	}
	applied := s.applied[:in.index] + "\x01" + s.applied[in.index+1:]
	return state{current: after, certain: s.certain, assuming: true, applied: applied}, true
}

func newModel(unknownWrites int) porcupine.Model {
	return porcupine.Model{
		Init: func() any {
			return state{applied: strings.Repeat("\x00", unknownWrites)}
		},
		Step: func(before, input, _ any) (bool, any) {
			after, possible := before.(state).next(input.(step))
			return possible, after
		},
		DescribeOperation: func(input, _ any) string {
			if input.(step).end {
				return "end"
			}
			return input.(step).String()
		},
		DescribeState: func(s any) string {
			return s.(state).current.String()
		},
	}
}
