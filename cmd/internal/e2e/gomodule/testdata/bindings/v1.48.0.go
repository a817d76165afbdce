package main

import "github.com/heroiclabs/nakama-common/runtime"

func register(runtime.Initializer) error { return nil }

type fleet struct {
	runtime.FleetManagerInitializer
}

func (*fleet) Init(nakama, runtime.FmCallbackHandler) error { return nil }
