package js

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/js/nk"
)

// argumentOrders lists the register functions whose argument order differs between JavaScript and
// Lua. Each list gives the JavaScript position of each Lua argument.
var argumentOrders = map[string][]int{"register_rpc": {2, 1}, "register_rt_before": {2, 1},
	"register_rt_after": {2, 1}, "register_turn_based": {2, 1}, "register_cron": {3, 1, 2},
	"register_authenticate_provider": {2, 1}}

// initializerFunctions holds the initializer's methods by name, except for registerMatch. They
// include all of Lua's register functions, but register_req_* becomes one method per API call.
var initializerFunctions = func() map[string]nk.Function {
	all := map[string]nk.Function{"getConfig": nk.Functions["get_config"]}
	for name, f := range nk.Functions {
		if strings.HasPrefix(name, "register_") && !strings.HasPrefix(name, "register_req_") {
			all[nakama.CamelCase(name)] = registration(binding.Reorder(f.Run, argumentOrders[name]))
		}
	}
	for prefix, mode := range map[string]string{"Before": nk.Before, "After": nk.After} {
		for _, method := range hook.Methods() {
			run := nk.Registers(mode, strings.ToLower(method))
			all["register"+prefix+method] = registration(run)
		}
		// Nakama has this name in JavaScript only.
		all["register"+prefix+"AuthenticateProvider"] = all["register"+prefix+"Authenticate"]
	}
	return all
}()

// registration returns a method that works only while InitModule runs.
func registration(run func(nk.Call)) nk.Function {
	return nk.Function{Run: func(c nk.Call) {
		if c.Loaded {
			c.RaiseError("the initializer works only while InitModule runs")
		}
		run(c)
	}}
}

// initializer returns the object with registerRpc and similar methods, which InitModule receives as
// its last argument.
func (s *startup) initializer() *goja.Object {
	o := s.binding.Lazy(initializerFunctions)
	s.method(o, "registerMatch", func(c goja.FunctionCall) goja.Value {
		return s.binding.Call("registerMatch", registration(s.registerMatch).Run, c.Arguments...)
	})
	return o
}

// registerMatch implements initializer.registerMatch. It registers each of the handler's callbacks
// under a key such as {Mode: "matchLoop", Name: the handler's name}.
func (s *startup) registerMatch(c nk.Call) {
	name, handler := c.CheckString(1), c.CheckKind(2, nk.KindTable)
	object := handler.Native.(*goja.Object)
	options, err := readMatchOptions(handler)
	err = cmp.Or(checkSpellings(object), err)
	if err != nil && options.defined {
		c.RaiseError("the definition of the match %q: %v", name, err)
	}
	if err != nil {
		c.ArgError(2, err.Error())
	}
	for _, callback := range matchCallbacks {
		// An undefined matchJoinAttempt, as after a mistyped import, would admit everyone.
		named := slices.Contains(nakamaCallbacks, callback) && object.Get(callback) != nil
		switch fn := handler.Table.Field(callback); {
		case fn.Kind == nk.KindFunction:
			s.register(nk.Key{Mode: callback, Name: name}, fn)
		case fn.Kind != nk.KindNil || callback == matchInit || named:
			c.ArgError(2, callback+" not found or not a function")
		}
	}
	if tasks, has := object.Get(tasksField).(*goja.Object); has {
		for _, task := range tasks.Keys() {
			s.register(nk.TaskKey(name, task), s.binding.Wrap(tasks.Get(task)))
		}
	}
	s.functions[nk.Key{Mode: matchObject, Name: name}] = binding.Unwrap(handler)
	if s.live {
		s.matches[name] = options
	}
}

// The fields of a match handler that are not callbacks.
const (
	checkpointField = "checkpointSeconds"
	decimalsField   = "shareDecimals"
	shareRateField  = "shareRate"
	maxPlayersField = "matchMaxPlayers" // released handlers may have their own maxPlayers
	offeredField    = "matchOffered"
	definedField    = "throngDefined" // the game's definition; only defineMatch sets it
	mistakeField    = "throngMistake" // set instead, if the definition is invalid
	endedField      = "throngEnded"
	ownLoopField    = "throngLoop"
	resumeField     = "throngResume"
	tasksField      = "throngTasks"
)

var definitionNames = nk.DefinitionNames{EmptySeconds: "emptySeconds", MatchBy: "matchBy",
	MaxSpectators: "maxSpectators", OnDeploy: "onDeploy"}

func readMatchOptions(handler nk.Value) (o matchOptions, _ error) {
	field := handler.Table.Field
	if mistake := field(mistakeField); mistake.Kind == nk.KindString {
		return matchOptions{defined: true}, errors.New(mistake.Text())
	}
	var errs [5]error
	o.checkpoint, errs[0] = script.CheckpointInterval(checkpointField, field(checkpointField))
	o.decimals, errs[1] = script.ShareDecimals(decimalsField, field(decimalsField))
	o.shareRate, errs[2] = script.ShareRate(shareRateField, field(shareRateField))
	o.rules.MaxPlayers, errs[3] = script.MaxPlayers(maxPlayersField, field(maxPlayersField))
	o.rules.Offered = field(offeredField).Truthy
	definition := nk.Definition{Fields: field(definedField), Loop: field(matchLoop),
		OwnLoop: field(ownLoopField), Names: definitionNames}
	o.rules, errs[4] = definition.Rules(o.rules)
	o.defined = field(definedField).Truthy
	return o, cmp.Or(errs[:]...)
}

// checkSpellings returns an error if a match handler has a field that was probably meant as one of
// those that the server reads.
func checkSpellings(handler *goja.Object) error {
	for wrong, right := range map[string]string{"checkpoint_seconds": checkpointField,
		"share_decimals": decimalsField, "share_rate": shareRateField, "match_share": matchShare} {
		if handler.Get(wrong) != nil {
			return errors.New(wrong + " is Lua's spelling: use " + right)
		}
	}
	missing := slices.DeleteFunc(slices.Clone(nakamaCallbacks),
		func(name string) bool { return handler.Get(name) != nil })
	for _, field := range handler.Keys() {
		if err := script.CheckSpelling(field, missing); err != nil {
			return err
		}
	}
	return nil
}
