# The standard filters that are defined by others. The compiler calls those that begin with `_`.

def _try_index(base; $key): base | try .[$key];
def _try_slice($base; $from; $to): try $base[$from:$to];

# Types
def values: select(. != null);
def nulls: select(. == null);
def booleans: select(type == "boolean");
def numbers: select(type == "number");
def strings: select(type == "string");
def arrays: select(type == "array");
def objects: select(type == "object");
def iterables: arrays, objects;
def scalars: select(type | . != "array" and . != "object");
def abs: if . < 0 then -. end;

# Streams
def range(from; to): range(from; to; 1);
def range(to): range(0; to; 1);
def first(f): limit(1; f);
def last(f): [f][-1:][];
def nth($n; f): [limit($n + 1; f)][$n:][];
def isempty(f): [limit(1; f | 0)] | length == 0;
def any(f; test): isempty(f | select(test)) | not;
def all(f; test): isempty(f | select(test | not));
def IN(f): . as $item | any(f; . == $item);
def IN(items; f): any(items == f; .);
def recurse(f): def down: ., (f | down); down;
def recurse(f; test): recurse(f | select(test));
def recurse: recurse(iterables[]);
def while(test; next): select(test) | recurse(next; test);
def until(test; next): def again: if test then . else next | again end; again;

# Arrays
def map(f): [.[] | f];
def first: .[0];
def last: .[-1];
def nth($n): .[$n];
def add(f): [f] | _sum;
def add: add(.[]);
def any(test): any(.[]; test);
def all(test): all(.[]; test);
def any: any(.);
def all: all(.);
def group_by(f): _group(map([f]));
def sort_by(f): [group_by(f)[][]];
def unique_by(f): [group_by(f)[][0]];
def min_by(f): group_by(f)[0][0];
def max_by(f): group_by(f)[-1][-1];
def sort: [_group(.)[][]];
def unique: [_group(.)[][0]];
def min: sort[0];
def max: sort[-1];
def reverse:
  if type == "string" then explode | reverse | implode else [.[range(length - 1; -1; -1)]] end;
def flatten($depth): map(if type == "array" and $depth > 0 then flatten($depth - 1)[] end);
def flatten: flatten(64);
def index($part):
  if type == "string" then _find($part)
  else ($part | arrays // [.]) as $run
    | first(range(length) as $at | select(.[$at:$at + ($run | length)] == $run) | $at) // null
  end;
def contains($part):
  . as $whole
  | if type != ($part | type) then false
    elif type == "string" then _find($part) != null
    elif type == "array" then all($part[]; . as $item | any($whole[]; contains($item)))
    elif type == "object" then
      all($part | keys[]; . as $key | $whole | has($key) and (.[$key] | contains($part[$key])))
    else . == $part
    end;
def inside(whole): . as $part | whole | contains($part);

# Objects
def in(object): . as $key | object | has($key);
def with_entries(f): [to_entries[] | f] | from_entries;
def map_values(f):
  if type == "array" then map(first(f)) else with_entries({key, value: first(.value | f)}) end;
def walk(f): def up: if type == "array" then map(up) else (objects | map_values(up)) // . end | f; up;
def INDEX(items; key): [items | {key: key, value: .}] | from_entries;
def INDEX(key): INDEX(.[]; key);

# Paths
def getpath($path): reduce $path[] as $key (.; .[$key]);
def paths(test): path(iterables[] | recurse | select(test));
def paths: paths(true);
# An index from the end would mean another item after the first deletion.
def _absolute($path):
  if all($path[]; type != "number" or . >= 0) then $path
  else
    ( $path[0] as $key
      | if type == "array" and $key < 0 then $key + length | select(. >= 0) else $key end
    ) as $key
    | [$key] + (.[$key] | _absolute($path[1:]))
  end;
def delpaths($paths):
  reduce ([_absolute($paths[])] | unique | reverse[]) as $path (.; _delete($path));
def pick(f): . as $whole | reduce path(f) as $path (null; setpath($path; $whole | getpath($path)));
def del(f): delpaths([path(f)]);
def _assign(places; $value): reduce path(places) as $path (.; setpath($path; $value));
def _update(places; f):
  reduce path(places) as $path ([., []];
    . as [$whole, $emptied]
    | first($whole | (getpath($path) | f) as $new | [setpath($path; $new), $emptied])
      // [$whole, $emptied + [$path]])
  | . as [$whole, $emptied]
  | $whole
  | if $emptied[0] then delpaths($emptied) end;
def _default(places; $value): places |= (. // $value);
def _add(places; $value): places |= . + $value;
def _subtract(places; $value): places |= . - $value;
def _multiply(places; $value): places |= . * $value;
def _divide(places; $value): places |= . / $value;
def _remainder(places; $value): places |= . % $value;

# Strings
def ltrimstr($start): if type == "string" and startswith($start) then .[($start | length):] end;
def rtrimstr($tail): if type == "string" and endswith($tail) then .[:length - ($tail | length)] end;
def @uri: tostring | _uri;
def @base64: tostring | _base64;

# The result of a search: see `pattern.rs`.
def _test: length > 1;
def _match: .[] | objects;
def _named: [.captures[] | select(.name) | {name, value: .string}] | from_entries;
def _capture: _match | _named;
def _scan: _match | if .captures[0] then [.captures[].string] else .string end;
def _splits: .[] | strings;
def _split: [_splits];
def _sub(new): map(strings // first(_named | new)) | add;
def _gsub(new): _sub(new);
