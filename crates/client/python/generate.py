#!/usr/bin/env python3
"""Writes the models of the client from the OpenAPI document of a node.

    curl -s http://127.0.0.1:8080/openapi.json > openapi.json
    python3 generate.py openapi.json

The same document always gives the same `acquaint/models.py`. It has the models of the routes that
the client uses. `../typescript/generate.mjs` follows the same rules.
"""

import json
import keyword
import re
import sys
from pathlib import Path

ROUTES = (
    ("get", "/v1/profiles/{key}"),
    ("post", "/v1/profiles/lookup"),
    ("get", "/v1/profiles/{key}/context"),
    ("get", "/v1/profiles/{key}/preferences"),
    ("put", "/v1/profiles/{key}/preferences/{topic}"),
    ("delete", "/v1/profiles/{key}/preferences/{topic}"),
    ("put", "/v1/profiles/{key}/consents/{purpose}"),
    ("get", "/v1/profiles/{key}/timeline"),
    ("get", "/v1/profiles/{key}/traits/{name}/history"),
    ("get", "/v1/profiles/{key}/orders"),
    ("get", "/v1/profiles/{key}/matters"),
    ("get", "/v1/profiles/{key}/conversations"),
    ("post", "/v1/profiles/{key}/statements"),
    ("post", "/v1/customer-tokens"),
    ("get", "/v1/accounts"),
    ("get", "/v1/search"),
    ("post", "/v1/match"),
    ("get", "/v1/duplicates"),
    ("post", "/v1/duplicates/runs"),
    ("delete", "/v1/duplicates/runs/{id}"),
    ("get", "/v1/computed-traits"),
    ("put", "/v1/computed-traits/{name}"),
    ("get", "/v1/segments"),
    ("put", "/v1/segments/{name}"),
    ("get", "/v1/segments/{name}/members"),
    ("get", "/v1/segments/{name}/persona"),
    ("get", "/v1/segments/changes"),
    ("get", "/v1/profiles/{key}/segments/{name}/explain"),
    ("get", "/v1/measures"),
    ("get", "/v1/measures/{name}/customers/{order}"),
    ("get", "/v1/catalog"),
    ("get", "/v1/journey"),
    ("get", "/v1/comments"),
    ("get", "/v1/queues"),
    ("get", "/v1/queues/opt-outs"),
    ("get", "/v1/webhooks/{id}/deliveries"),
    ("get", "/v1/experience"),
    ("post", "/v1/experience/forecast"),
    ("get", "/v1/profiles/{key}/export"),
    ("get", "/v1/identity/merges"),
    ("get", "/v1/identity/wrong-merge"),
    ("post", "/v1/erasures/preview"),
    ("get", "/v1/erasures"),
    ("post", "/v1/annotation/history"),
    ("post", "/v1/annotation/history/preview"),
    ("put", "/v1/retention"),
    ("post", "/v1/retention/preview"),
    ("post", "/v1/imports/{run}/undo"),
    ("get", "/v1/imports/{run}/refusals"),
    ("get", "/v1/imports"),
    ("get", "/v1/changes"),
    ("post", "/v1/webhooks"),
    ("post", "/v1/batch"),
)
OUTPUT = Path(__file__).resolve().parent / "acquaint" / "models.py"
HEADER = '''\
"""The models of the API. Written by generate.py from the OpenAPI document; do not edit."""

from __future__ import annotations

from typing import Any, Literal, Optional, TypedDict, Union
'''
COLUMNS_MAX = 100
SCALARS = {"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None"}


def first_sentence(schema):
    """The beginning of a description, or nothing if it is a question word's clause."""
    text = " ".join(schema.get("description", "").split("\n\n")[0].split())
    text = re.split(r"(?<=\.) (?=[A-Z`])", text)[0]
    return "" if re.match(r"(what|who|whose|how|where)\b", text, re.I) else text


def with_comment(line, schema):
    """The line with its description behind it, if both fit."""
    text = first_sentence(schema)
    return f"{line}  # {text}" if text and len(line) + len(text) + 4 <= COLUMNS_MAX else line


def union(types):
    """A union without repetitions, in the order of the document."""
    types = list(dict.fromkeys(types))
    some = [name for name in types if name != "None"]
    joined = f"Union[{', '.join(some)}]" if len(some) > 1 else "".join(some)
    return f"Optional[{joined}]" if some and len(some) < len(types) else joined or "None"


class Models:
    """The models that were reached from the routes: classes, and names of other types."""

    def __init__(self, schemas):
        self.schemas = schemas
        self.classes = {}
        self.aliases = {}

    def add(self, name):
        if name not in self.classes and name not in self.aliases:
            schema = self.schemas[name]
            members = self.members(schema)
            if members:
                self.add_class(name, schema, members)
            else:
                # An entry before the type is known ends the recursion of a model with itself.
                self.aliases[name] = (schema, "")
                self.aliases[name] = (schema, self.type_of(schema, name))
        return name

    def add_class(self, name, schema, members):
        self.classes[name] = (schema, {})
        for member, (inner, required) in members.items():
            inner_name = name + member[:1].upper() + member[1:]
            self.classes[name][1][member] = (inner, required, self.type_of(inner, inner_name))
        return name

    def members(self, schema):
        """The members of an object and whether each is required; those of `allOf` are joined."""
        if "$ref" in schema:
            return self.members(self.schemas[schema["$ref"].rsplit("/", 1)[-1]])
        found = {}
        for part in schema.get("allOf", ()):
            found.update(self.members(part))
        required = schema.get("required", ())
        for name, inner in schema.get("properties", {}).items():
            found[name] = (inner, name in required)
        return found

    def type_of(self, schema, name):
        """The type of a schema. An object in place becomes a class with this name."""
        if not isinstance(schema, dict):
            return "Any"
        if "$ref" in schema:
            return self.add(schema["$ref"].rsplit("/", 1)[-1])
        if "const" in schema or "enum" in schema:
            values = schema.get("enum", [schema.get("const")])
            texts = (json.dumps(one) if isinstance(one, str) else repr(one) for one in values)
            return f"Literal[{', '.join(texts)}]"
        for word in ("oneOf", "anyOf"):
            if word in schema:
                parts = enumerate(schema[word], 1)
                return union([self.type_of(part, f"{name}{number}") for number, part in parts])
        members = self.members(schema)
        if "allOf" in schema and not members:
            # A bare `type: object` only carries a description.
            types = [self.type_of(part, name) for part in schema["allOf"]]
            return next((found for found in types if found != "dict[str, Any]"), "dict[str, Any]")
        if members:
            return self.add_class(name, schema, members)
        kind = schema.get("type")
        if isinstance(kind, list):
            return union([self.type_of({**schema, "type": one}, name) for one in kind])
        if kind == "array":
            return f"list[{self.type_of(schema.get('items', {}), name + 'Item')}]"
        if kind == "object":
            value = self.type_of(schema.get("additionalProperties", {}), name + "Value")
            return f"dict[str, {value}]"
        return SCALARS.get(kind, "Any")


def class_text(name, schema, members):
    """A class; required members are in a base class of their own if there are others, too."""
    required = {key: value for key, value in members.items() if value[1]}
    optional = {key: value for key, value in members.items() if not value[1]}
    parts, base = [], "TypedDict"
    if required and optional:
        parts.append(body(f"_{name}", base, True, required, None))
        base = f"_{name}"
    parts.append(body(name, base, not optional, optional or required, schema))
    return parts


def body(name, base, total, members, schema):
    if not all(key.isidentifier() and not keyword.iskeyword(key) for key in members):
        if base != "TypedDict":
            rest = body(f"_{name}Rest", "TypedDict", total, members, None)
            return f"{rest}\n\n\nclass {name}({base}, _{name}Rest):\n    pass"
        fields = "".join(f'        "{key}": {json.dumps(m[2])},\n' for key, m in members.items())
        return f'{name} = TypedDict(\n    "{name}",\n    {{\n{fields}    }},\n    total={total},\n)'
    lines = [f"class {name}({base}{'' if total else ', total=False'}):"]
    text = first_sentence(schema or {})
    if text and len(text) + 10 <= COLUMNS_MAX:
        lines.append(f'    """{text}"""\n')
    for key, (inner, _, kind) in members.items():
        lines.append(with_comment(f"    {key}: {kind}", inner))
    return "\n".join(lines)


def alias_text(name, schema, kind):
    text = first_sentence(schema)
    lines = [f"# {text}"] if text and len(text) + 2 <= COLUMNS_MAX else []
    line = f"{name} = {kind}"
    if len(line) > COLUMNS_MAX and "[" in kind:
        head, inner = line.rstrip("]").split("[", 1)
        rows = [""]
        for value in inner.split(", "):
            if len(rows[-1]) + len(value) + 6 > COLUMNS_MAX:
                rows.append("")
            rows[-1] += f"{' ' if rows[-1] else ''}{value},"
        line = "\n".join([f"{head}[", *(f"    {row}" for row in rows), "]"])
    return "\n".join([*lines, line])


def generate(document, routes=ROUTES):
    models = Models(document["components"]["schemas"])
    for method, path in routes:
        operation = document["paths"].get(path, {}).get(method)
        if operation is None:
            raise SystemExit(f"the document has no route {method.upper()} {path}")
        responses = [operation["responses"].get(status, {}) for status in ("200", "201")]
        bodies = [operation.get("requestBody", {}), *responses]
        for content in bodies:
            schema = content.get("content", {}).get("application/json", {}).get("schema")
            if schema:
                models.type_of(schema, operation["operationId"].title().replace("_", ""))
    classes = sorted(models.classes.items())
    classes = [text for name, model in classes for text in class_text(name, *model)]
    # Behind the classes, because these types are evaluated when the module is loaded.
    aliases = [alias_text(name, *models.aliases[name]) for name in sorted(models.aliases)]
    return "\n\n".join([HEADER, *(f"{text}\n" for text in classes), "\n".join(aliases) + "\n"])


if __name__ == "__main__":
    if len(sys.argv) != 2:
        raise SystemExit("usage: python3 generate.py openapi.json")
    OUTPUT.write_text(generate(json.loads(Path(sys.argv[1]).read_text())), encoding="utf-8")
