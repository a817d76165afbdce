package golang

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
	"uuid"

	"github.com/heroiclabs/nakama-common/runtime"
)

// fleetCallbacksMax is how many callbacks may wait on a node. Beyond it the oldest is dropped,
// because a provider may never answer.
const fleetCallbacksMax = 1 << 16

// forwardTimeout limits the delivery of a provider's answer to the other nodes.
const forwardTimeout = 5 * time.Second

func (i *initializer) RegisterFleetManager(fleet runtime.FleetManagerInitializer) error {
	return i.RegisterFleetManagerByName("", fleet)
}

func (i *initializer) RegisterFleetManagerByName(
	name string, fleet runtime.FleetManagerInitializer,
) error {
	if fleet == nil {
		return errors.New("fleet manager cannot be nil")
	}
	if err := i.initFleet(fleet, name); err != nil {
		return fmt.Errorf("failed to run fleet manager Init function: %w", err)
	}
	return i.change(func(r *registered) error {
		r.fleets[name] = fleet
		return nil
	})
}

// fleetCallbacks implements runtime.FmCallbackHandler. A callback is a closure on the node that
// asked for a server, but the provider's answer may reach any node. That node then sends it to all
// others, which also works for IDs that a fleet manager has made itself.
type fleetCallbacks struct{ *Module }

func (fleetCallbacks) GenerateCallbackId() string { return uuid.New().String() }

func (f fleetCallbacks) SetCallback(id string, fn runtime.FmCreateCallbackFn) {
	if fn != nil && f.callbacks.Add(id, fn) {
		f.env.Load().Host.Log.Warn("the oldest fleet callback was dropped, because too many wait",
			"limit", fleetCallbacksMax)
	}
}

// takeCallback removes a callback, so that it runs once. It returns nil if it is not on this node.
func (m *Module) takeCallback(id string) runtime.FmCreateCallbackFn {
	if fn, found := m.callbacks.Peek(id); found && m.callbacks.Remove(id) {
		return fn.(runtime.FmCreateCallbackFn)
	}
	return nil
}

// fleetAnswer holds the arguments of a callback on their way to another node.
type fleetAnswer struct {
	ID       string
	Status   runtime.FmCreateStatus
	Instance *runtime.InstanceInfo
	Sessions []*runtime.SessionInfo
	Metadata map[string]any
	Error    *string
}

func (f fleetCallbacks) InvokeCallback(
	id string, status runtime.FmCreateStatus, instance *runtime.InstanceInfo,
	sessions []*runtime.SessionInfo, metadata map[string]any, failure error,
) {
	if fn := f.takeCallback(id); fn != nil {
		f.runCallback(func() { fn(status, instance, sessions, metadata, failure) })
		return
	}
	answer := fleetAnswer{id, status, instance, sessions, metadata, nil}
	if failure != nil {
		answer.Error = new(failure.Error())
	}
	ctx, cancel := context.WithTimeout(f.ctx, forwardTimeout)
	defer cancel()
	message, err := json.Marshal(answer)
	if err == nil {
		if missing := f.node.Load().Broadcast(ctx, message); len(missing) > 0 {
			err = fmt.Errorf("nodes %v did not reply", missing)
		}
	}
	if err != nil {
		f.env.Load().Host.Log.Warn("a fleet provider's answer may not have reached its callback",
			"callback", id, "error", err)
	}
}

// Receive takes a message from Node.Broadcast. It does not block.
func (m *Module) Receive(message []byte) error {
	var a fleetAnswer
	if err := json.Unmarshal(message, &a); err != nil {
		return err
	}
	var failure error
	if a.Error != nil {
		failure = errors.New(*a.Error)
	}
	if fn := m.takeCallback(a.ID); fn != nil {
		go m.runCallback(func() { fn(a.Status, a.Instance, a.Sessions, a.Metadata, failure) })
	}
	return nil
}

func (m *Module) runCallback(f func()) {
	if err := guard(func() error { f(); return nil }); err != nil {
		m.env.Load().Host.Log.Error("a fleet callback panicked", "error", err)
	}
}
