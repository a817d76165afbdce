// Built-ins whose Go versions can loop or recurse without passing a check. Written in JavaScript,
// they have the same limits as any script.
(() => {
  function flatten(result, list, depth, map, self) {
    Array.prototype.forEach.call(list, (item, i) => {
      if (map) item = map.call(self, item, i, list);
      if (depth >= 1 && Array.isArray(item)) flatten(result, item, depth - 1);
      else result[result.length] = item;
    });
    return result;
  }

  function revive(holder, key, reviver) {
    const parent = holder[key];
    if (typeof parent === "object" && parent !== null) {
      for (const name of Object.keys(parent)) {
        const value = revive(parent, name, reviver);
        if (value === undefined) delete parent[name];
        else parent[name] = value;
      }
    }
    return reviver.call(holder, key, parent);
  }

  return {
    flat(depth = 1) {
      return flatten([], this, +depth);
    },
    flatMap(map, self) {
      if (typeof map !== "function") throw new TypeError("flatMap needs a function");
      return flatten([], this, 1, map, self);
    },
    raw({raw}, ...values) {
      let text = "";
      for (let i = 0; i < raw.length; i++) {
        text += i > 0 && i <= values.length ? `${values[i - 1]}${raw[i]}` : `${raw[i]}`;
      }
      return text;
    },
    withLength: (list, length) => new Proxy(list, {
      get: (_, key) => key === "length" ? length : list[key],
      set: (_, key, value) => Reflect.set(list, key, value),
    }),
    // revive applies the second argument of JSON.parse to the parsed value.
    revive: (value, reviver) => revive({"": value}, "", reviver),
    // pick turns a list of keys for JSON.stringify into an equivalent replacer function.
    pick(list) {
      if (!Array.isArray(list)) return undefined;
      const isScalar = (v) => Object(v) instanceof String || Object(v) instanceof Number;
      const keys = [...new Set(list.filter(isScalar).map(String))];
      const views = new Map(); // one view of each object, so that cycles are still detected
      return (_, v) => {
        if (typeof v !== "object" || v === null || Array.isArray(v)) return v;
        if (isScalar(v) || v instanceof Boolean || JSON.isRawJSON(v)) return v;
        if (!views.has(v)) {
          views.set(v, new Proxy({}, {
            ownKeys: () => keys,
            getOwnPropertyDescriptor: () => ({value: 0, enumerable: true, configurable: true}),
            get: (_, key) => v[key],
          }));
        }
        return views.get(v);
      };
    },
  };
})();
