import {
  type Checker,
  ModifierFlags,
  type NodeHandle,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type Symbol as TypeSymbol,
} from 'typescript/unstable/sync';
import { requirement } from './record.ts';

/** One meaning of an export. */
export interface ExportedType {
  /** The package, without its scope. */
  readonly owner: string;
  readonly name: string;
  readonly kind: 'type' | 'value';
  readonly type: Type;
}

/** Whether Meerkat gives a value to the program or takes it from the program. */
type Direction = 'gives' | 'takes';

/** The places below which docs/reference/upgrading.md promises nothing. */
const internalPlaces = ['server RunningServer.replica'];

/**
 * Describes types as facts about places. A place is an export, followed by `.member`, `(0)` for an
 * argument, `()` for a result, `<0>` for a type argument, `[]` for an element, and `{kind="a"}` for
 * one of several objects in a union.
 *
 * Each member of a union is a fact of its own, so a wider type only adds facts. A type that is not
 * exported is described in place, so neither its name nor its file is a fact. An exported type has
 * a fact for each of its names, so a new name with an alias only adds facts.
 */
export class TypeFacts {
  readonly #checker: Checker;
  readonly #exported: readonly ExportedType[];
  /** The recorded types, by place and direction. */
  readonly #recorded = new Map<string, Set<string>>();
  readonly #facts = new Set<string>();
  /** The directions in which each exported type has been described. */
  readonly #described = new Map<ExportedType, Set<Direction>>();

  constructor(checker: Checker, exported: readonly ExportedType[], recorded: ReadonlySet<string>) {
    this.#checker = checker;
    this.#exported = exported;
    for (const fact of recorded) {
      const [, key = '', name = ''] = /^(.* (?:gives|takes)) (\w+)( or nothing)?$/.exec(fact) ?? [];
      this.#recorded.set(key, (this.#recorded.get(key) ?? new Set<string>()).add(name));
    }
  }

  collect(): Set<string> {
    for (const item of this.#exported) if (item.kind === 'value') this.#define(item, 'gives');
    for (const item of this.#exported) {
      const place = `${item.owner} ${item.name}`;
      // An export keeps the description of a direction in which no signature uses it any more.
      for (const direction of ['gives', 'takes'] as const) {
        if (this.#recordedAt(place, direction).size > 0) this.#define(item, direction);
      }
    }
    const unused = this.#exported.filter((item) => !this.#described.has(item));
    for (const item of unused) this.#define(item, 'gives');
    return this.#facts;
  }

  #define(item: ExportedType, direction: Direction): void {
    const directions = this.#described.get(item) ?? new Set();
    if (directions.has(direction)) return;
    this.#described.set(item, directions.add(direction));
    this.#describe(`${item.owner} ${item.name}`, item.type, direction, [], item.kind === 'type');
  }

  /** @param outer the types that are being described in place, which may refer to themselves */
  #describe(
    place: string,
    type: Type | undefined,
    direction: Direction,
    outer: readonly Type[],
    isDefinition = false,
  ): void {
    if (type === undefined) return;
    const all = type.isUnionType() ? type.getTypes() : [type];
    const present = all.filter(({ flags }) => !(flags & (TypeFlags.Undefined | TypeFlags.Null)));
    const isOptional = direction === 'gives' && present.length > 0 && present.length < all.length;
    const add = (text: string, at = place): void => {
      this.#facts.add(`${at} ${direction} ${text}${isOptional ? ' or nothing' : ''}`);
    };
    for (const name of this.#compatibleNames(place, type, direction)) add(name);
    const isBoolean = present.filter((member) => member.isBooleanLiteralType()).length === 2;
    // An object keeps its place if it later becomes one of several.
    const isAmbiguous =
      present.filter((member) => this.#isOwnObject(member)).length > 1 &&
      !this.#recordedAt(place, direction).has('object');
    for (const member of isOptional ? present : all) {
      // The facts about required members and arguments say where undefined is allowed.
      if (direction === 'takes' && member.flags & TypeFlags.Undefined) continue;
      if (isBoolean && member.isBooleanLiteralType()) add('boolean');
      else if (member.isTypeParameter()) add('generic');
      else if (!isObject(member)) add(this.#checker.typeToString(member));
      else if (internalPlaces.includes(place)) add('object');
      else if (outer.includes(member)) add('an outer type');
      else {
        const at = isAmbiguous && this.#isOwnObject(member) ? place + this.#labelOf(member) : place;
        const names = isDefinition && member === type ? [] : this.#refer(member, direction);
        for (const name of names) add(name);
        if (names.length > 0) this.#describeArguments(at, member, direction, outer);
        const isRecorded = this.#recordedAt(at, direction).has('object');
        if (names.length > 0 && !(isRecorded && this.#isOwnObject(member))) continue;
        add('object', at);
        this.#describeObject(at, member, direction, [...outer, member]);
      }
    }
  }

  /** The recorded names of a place that still hold: it takes a wider or gives a narrower type. */
  #compatibleNames(place: string, type: Type, direction: Direction): string[] {
    const checker = this.#checker;
    const recorded = this.#recordedAt(place, direction);
    const candidates = this.#exported.filter((it) => it.kind === 'type' && recorded.has(it.name));
    return candidates
      .filter((it) =>
        direction === 'takes'
          ? checker.isTypeAssignableTo(it.type, type)
          : checker.isTypeAssignableTo(checker.getNonNullableType(type) ?? type, it.type),
      )
      .map(({ name }) => name);
  }

  #recordedAt(place: string, direction: Direction): ReadonlySet<string> {
    return this.#recorded.get(`${place} ${direction}`) ?? new Set();
  }

  /** The names under which a program knows a type. Describes it there if it is Meerkat's. */
  #refer(type: Type, direction: Direction): string[] {
    if (this.#checker.isTupleType(type)) return ['tuple'];
    const alias = type.getAliasSymbol();
    const declared = [
      type,
      type.isTypeReference() ? type.getTarget() : undefined,
      alias && this.#checker.getDeclaredTypeOfSymbol(alias),
    ];
    const exported = this.#exported.filter(
      (it) => it.kind === 'type' && declared.includes(it.type),
    );
    // A program gets or constructs the instances of a class, and does not implement them.
    for (const item of exported) this.#define(item, isInstance(type) ? 'gives' : direction);
    if (exported.length > 0) return exported.map(({ name }) => name);
    if (this.#isOwnObject(type)) return [];
    return [type.getSymbol()?.name ?? ''];
  }

  #describeArguments(
    place: string,
    type: Type,
    direction: Direction,
    outer: readonly Type[],
  ): void {
    // The kind of buffer behind bytes is a detail of the compiler's library.
    if (/^(Uint8Array|Buffer)$/.test(type.getSymbol()?.name ?? '')) return;
    const count = this.#checker.isTupleType(type) ? Infinity : typeParameterCountOf(type);
    const all = type.isTypeReference()
      ? this.#checker.getTypeArguments(type).slice(0, count)
      : type.getAliasTypeArguments();
    for (const [index, argument] of all.entries()) {
      const step = this.#checker.isArrayType(type) ? '[]' : `<${index}>`;
      this.#describe(place + step, argument, direction, [...outer, type]);
    }
  }

  #describeObject(place: string, type: Type, direction: Direction, outer: readonly Type[]): void {
    const checker = this.#checker;
    if (isInstance(type)) {
      // A program cannot make an instance of a class that is not exported.
      if (direction === 'takes') return;
      for (const base of ancestorsOf(type)) {
        for (const name of this.#refer(base, 'gives')) this.#facts.add(`${place} extends ${name}`);
      }
    }
    const members = checker.getPropertiesOfType(type).filter(isPublic);
    for (const member of members) {
      const at = `${place}.${sourceName(member)}`;
      this.#describe(at, checker.getTypeOfSymbol(member), direction, outer);
    }
    for (const { valueType } of checker.getIndexInfosOfType(type)) {
      this.#describe(`${place}[]`, valueType, direction, outer);
    }
    if (direction === 'takes' && members.length > 0) {
      const required = members
        .filter(({ flags }) => !(flags & SymbolFlags.Optional))
        .map(sourceName);
      this.#facts.add(requirement(place, 'members', required));
    }
    for (const signature of checker.getSignaturesOfType(type, SignatureKind.Call)) {
      this.#describeCall(place, signature, direction, outer);
    }
    for (const signature of checker.getSignaturesOfType(type, SignatureKind.Construct)) {
      if (isPrivate(signature.declaration)) continue;
      this.#describeCall(`${place}.new`, signature, direction, outer);
    }
  }

  #describeCall(
    place: string,
    call: Signature,
    direction: Direction,
    outer: readonly Type[],
  ): void {
    const parameters = call.getParameters();
    for (const [index, parameter] of parameters.entries()) {
      const type = this.#checker.getTypeOfSymbol(parameter);
      this.#describe(`${place}(${index})`, type, direction === 'gives' ? 'takes' : 'gives', outer);
    }
    this.#describe(`${place}()`, this.#checker.getReturnTypeOfSignature(call), direction, outer);
    if (direction === 'takes') return;
    const required = parameters.filter(isRequiredParameter).map((_, index) => index);
    this.#facts.add(requirement(`${place}()`, 'arguments', required));
  }

  /** Whether the type is an object, other than a class or interface of JavaScript or Node. */
  #isOwnObject(type: Type): boolean {
    if (!isObject(type) || this.#checker.isTupleType(type)) return false;
    const symbol = type.getSymbol();
    const isNamed =
      symbol !== undefined && symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface);
    return !(isNamed && isForeign(symbol));
  }

  /** Tells the objects of a union apart: by a constant member, or else by the first member. */
  #labelOf(type: Type): string {
    const members = this.#checker.getPropertiesOfType(type).filter(isPublic);
    for (const member of members) {
      const value = this.#checker.getTypeOfSymbol(member);
      if (value?.isLiteralType()) return `{${member.name}=${this.#checker.typeToString(value)}}`;
    }
    return `{${members.slice(0, 1).map(sourceName).join()}}`;
  }
}

function isObject(type: Type): boolean {
  return type.isObjectType() || type.isIntersectionType();
}

function isInstance(type: Type): boolean {
  return type.isTypeReference() && ((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;
}

function typeParameterCountOf(type: Type): number {
  const target = type.isTypeReference() ? type.getTarget() : type;
  return target.isClassOrInterface() ? target.getTypeParameters().length : 0;
}

function ancestorsOf(type: Type): Type[] {
  const bases = (type.isTypeReference() ? type.getTarget() : type).getBaseTypes() ?? [];
  return bases.flatMap((base) => [base, ...ancestorsOf(base)]);
}

function isForeign({ declarations }: TypeSymbol): boolean {
  return declarations.some(({ path }) => /\/node_modules\/(@types|@?typescript|undici)/.test(path));
}

function isPublic(member: TypeSymbol): boolean {
  if (member.name.includes('#') || member.flags & SymbolFlags.Prototype) return false;
  return !isForeign(member) && !isPrivate(member.declarations[0]);
}

function isPrivate(declaration: NodeHandle | undefined): boolean {
  const node = declaration?.resolve() as { modifierFlags?: number } | undefined;
  return ((node?.modifierFlags ?? 0) & ModifierFlags.Private) !== 0;
}

function isRequiredParameter({ declarations }: TypeSymbol): boolean {
  const node = declarations[0]?.resolve() as
    | { questionToken?: unknown; dotDotDotToken?: unknown }
    | undefined;
  return node?.questionToken === undefined && node?.dotDotDotToken === undefined;
}

/** The compiler names the member `[Symbol.dispose]` `__@dispose@123`. */
function sourceName({ name }: TypeSymbol): string {
  return name.replace(/^__@(\w+)@\d+$/, '[$1]');
}
