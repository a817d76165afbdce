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

  // shell returns a copy of an object that has no members yet, or needs none.
  function shell(object, clone) {
    if (Array.isArray(object)) return new Array(object.length);
    if (object instanceof Map) return new Map();
    if (object instanceof Set) return new Set();
    if (object instanceof Date) return new Date(object.getTime());
    if (object instanceof RegExp) return new RegExp(object.source, object.flags);
    if (object instanceof ArrayBuffer) return object.slice(0);
    if (object instanceof DataView) return new DataView(clone(object.buffer), object.byteOffset, object.byteLength);
    if (ArrayBuffer.isView(object)) {
      const type = globalThis[object[Symbol.toStringTag]];
      return new type(clone(object.buffer), object.byteOffset, object.length);
    }
    if (object instanceof Error) {
      const types = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
      return new (types.find((type) => type.name === object.name) ?? Error)(object.message);
    }
    if ([Boolean, Number, String].some((type) => object instanceof type)) return Object(object.valueOf());
    if ([Promise, WeakMap, WeakSet].some((type) => object instanceof type)) refuse(object[Symbol.toStringTag]);
    return {};
  }

  function refuse(what) {
    throw Object.assign(new Error(`structuredClone cannot copy a ${what}`), {name: "DataCloneError"});
  }

  function fill(copy, object, clone) {
    if (copy instanceof Map) {
      for (const [key, value] of object) copy.set(clone(key), clone(value));
    } else if (copy instanceof Set) {
      for (const value of object) copy.add(clone(value));
    } else if (Array.isArray(copy) || Object.getPrototypeOf(copy) === Object.prototype) {
      for (const key of Object.keys(object)) {
        const value = clone(object[key]);
        if (key !== "__proto__") copy[key] = value;
        else Object.defineProperty(copy, key, {value, writable: true, enumerable: true, configurable: true});
      }
    }
  }

  return {
    structuredClone(root) {
      const copies = new Map(); // also the queue of the copies to fill, so depth needs no stack
      function clone(value) {
        if (typeof value === "function" || typeof value === "symbol") refuse(typeof value);
        if (typeof value !== "object" || value === null) return value;
        if (!copies.has(value)) copies.set(value, shell(value, clone));
        return copies.get(value);
      }
      const result = clone(root);
      for (const [object, copy] of copies) fill(copy, object, clone);
      return result;
    },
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
