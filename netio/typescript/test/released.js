// Fails if the built SDK has lost part of the API of an earlier one, whose folder is the argument.

import ts from "typescript";

/** Lists the facts that a program can rely on: every export, member, parameter and alternative of a union. */
function describe(folder) {
  const entry = `${folder}/dist/index.d.ts`;
  const program = ts.createProgram([entry], {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    types: [],
  });
  const checker = program.getTypeChecker();
  const facts = new Set();
  const seen = new Set();
  const isOurs = (symbol) => symbol?.declarations?.some((d) => !program.isSourceFileDefaultLibrary(d.getSourceFile()));

  function walk(path, type, parents) {
    if (parents.includes(type)) return;
    const next = (suffix, inner) => walk(path + suffix, inner, [...parents, type]);
    if (type.isUnion()) return type.types.forEach((alternative) => next("", alternative));
    if (type.objectFlags & (ts.ObjectFlags.ClassOrInterface | ts.ObjectFlags.Reference)) {
      facts.add(`${path}: ${type.symbol?.name ?? "tuple"}`);
      if (type.target) checker.getTypeArguments(type).forEach((argument, i) => next(`<${i}>`, argument));
      if (!isOurs(type.symbol) || seen.has(type.symbol)) return;
      seen.add(type.symbol);
      members(type.symbol.name, checker.getDeclaredTypeOfSymbol(type.symbol), []);
    } else if (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) {
      members(path, type, [...parents, type]);
    } else if (type.flags & ts.TypeFlags.IndexedAccess) {
      members(`${path}[]`, type.objectType, [...parents, type]); // a table of events may grow, under any name
    } else {
      facts.add(`${path}: ${checker.typeToString(type)}`);
    }
  }

  function members(path, type, parents) {
    for (const member of type.getProperties().filter(isOurs)) {
      if (ts.getCombinedModifierFlags(member.declarations[0]) & ts.ModifierFlags.NonPublicAccessibilityModifier)
        continue;
      walk(`${path}.${member.name.replace(/@\d+$/, "")}`, checker.getTypeOfSymbol(member), parents);
    }
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      const { parameters, minArgumentCount } = signature;
      for (let n = minArgumentCount; n <= parameters.length; n++) facts.add(`${path} takes ${n} arguments`);
      parameters.forEach((parameter, i) => walk(`${path}(${i})`, checker.getTypeOfSymbol(parameter), parents));
      walk(`${path}()`, signature.getReturnType(), parents);
    }
  }

  for (const name of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry)))) {
    const symbol = name.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name;
    const isType = symbol.flags & ts.SymbolFlags.Type;
    walk(name.name, isType ? checker.getDeclaredTypeOfSymbol(symbol) : checker.getTypeOfSymbol(symbol), []);
  }
  return facts;
}

const current = describe(".");
for (const fact of describe(process.argv[2])) {
  if (current.has(fact)) continue;
  console.error(`released, but changed or gone: ${fact}`);
  process.exitCode = 1;
}
