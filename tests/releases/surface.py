"""The names that programs rely on: routes, fields, flags, configuration keys, tools and metrics."""

import re
from collections.abc import Iterator

from node import Json, Node, rpc


def names(node: Node) -> list[str]:
    settings = [
        f"setting {line.split()[0]}" for line in node.command("config", "show").splitlines()
    ]
    return sorted({*routes(node), *flags(node), *settings, *tools(node), *metrics(node)})


def metrics(node: Node) -> Iterator[str]:
    for name in re.findall(r"^# TYPE (acquaint_\w+)", node.ok("GET /metrics"), re.MULTILINE):
        yield f"metric {name}"


def routes(node: Node) -> Iterator[str]:
    document = node.ok("GET /openapi.json")
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            route = f"route {method.upper()} {path}"
            yield route
            yield from (f"{route} {one['name']}" for one in operation.get("parameters", []))
    for name, schema in document["components"]["schemas"].items():
        yield from members(f"schema {name}", schema)


def members(prefix: str, schema: Json) -> Iterator[str]:
    """The members and the enumerated values of a JSON schema."""
    yield prefix
    yield from (f"{prefix} = {value}" for value in schema.get("enum", []))
    for name, member in schema.get("properties", {}).items():
        yield from members(f"{prefix}.{name}", member)
    for combination in ["allOf", "anyOf", "oneOf"]:
        for part in schema.get(combination, []):
            yield from members(prefix, part)


def flags(node: Node, *command: str) -> Iterator[str]:
    prefix = " ".join(["command acquaint", *command])
    text = node.command(*command, "-h")
    yield prefix
    for short, long in re.findall(r"^  (?:(-\w), |    )(--[\w-]+)", text, re.MULTILINE):
        yield from (f"{prefix} {flag}" for flag in [short, long] if flag and long != "--help")
    yield from (f"variable {name}" for name in re.findall(r"\[env:\s+(\w+)", text))
    listed = text.partition("Commands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  ([\w-]+)", listed, re.MULTILINE):
        if name != "help":
            yield from flags(node, *command, name)


def tools(node: Node) -> Iterator[str]:
    def listed(method: str, member: str) -> Json:
        return node.ok("POST /mcp", rpc(method))["result"][member]

    for tool in listed("tools/list", "tools"):
        yield from members(f"tool {tool['name']} input", tool["inputSchema"])
        yield from members(f"tool {tool['name']} output", tool["outputSchema"])
    yield from (f"prompt {prompt['name']}" for prompt in listed("prompts/list", "prompts"))
    for template in listed("resources/templates/list", "resourceTemplates"):
        yield f"resource {template['uriTemplate']}"
