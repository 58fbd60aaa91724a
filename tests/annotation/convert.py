"""Downloads a model of the SmolLM2 family, and writes it for llama.cpp with 8-bit weights.

The converter of llama.cpp needs PyTorch, which is several times as large as the model.

Usage: convert.py MODEL FILE
"""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import gguf
import numpy as np
from huggingface_hub import hf_hub_download

Json = dict[str, Any]


def document(model: str, name: str) -> Json:
    return json.loads(Path(hf_hub_download(model, name)).read_text("utf-8"))


def tensors(model: str) -> Iterator[tuple[str, np.ndarray]]:
    """The weights as 32-bit numbers, of which a bfloat16 is the upper half."""
    with open(hf_hub_download(model, "model.safetensors"), "rb") as file:
        header = json.loads(file.read(int.from_bytes(file.read(8), "little")))
        header.pop("__metadata__", None)
        start = file.tell()
        for name, entry in header.items():
            if entry["dtype"] != "BF16":
                sys.exit(f"unknown type {entry['dtype']} of {name}: expected BF16")
            first, end = entry["data_offsets"]
            file.seek(start + first)
            halves = np.frombuffer(file.read(end - first), "<u2")
            yield name, (halves.astype(np.uint32) << 16).view(np.float32).reshape(entry["shape"])


def add_weights(writer: gguf.GGUFWriter, model: str, config: Json) -> None:
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    head_rows = config["hidden_size"] // config["num_attention_heads"]
    for name, weights in tensors(model):
        if name.endswith(("q_proj.weight", "k_proj.weight")):
            # llama.cpp rotates adjacent rows of a head, and Transformers its two halves.
            halves = weights.reshape(-1, 2, head_rows // 2, weights.shape[1])
            weights = halves.swapaxes(1, 2).reshape(weights.shape)
        kind = gguf.GGMLQuantizationType["Q8_0" if weights.ndim == 2 else "F32"]
        known_as = names.get_name(name, try_suffixes=[".weight"])
        writer.add_tensor(known_as, gguf.quantize(weights, kind), raw_dtype=kind)


def add_sizes(writer: gguf.GGUFWriter, config: Json) -> None:
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_head_count_kv(config["num_key_value_heads"])
    writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
    writer.add_rope_freq_base(config["rope_theta"])


def add_tokenizer(writer: gguf.GGUFWriter, model: str, config: Json) -> None:
    tokenizer = document(model, "tokenizer.json")
    numbers = tokenizer["model"]["vocab"]
    tokens = sorted(numbers, key=numbers.get)
    special = {token["content"] for token in tokenizer["added_tokens"]}
    kinds = [gguf.TokenType["CONTROL" if token in special else "NORMAL"] for token in tokens]
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list(tokens)
    writer.add_token_types(kinds)
    writer.add_token_merges(tokenizer["model"]["merges"])
    writer.add_bos_token_id(config["bos_token_id"])
    writer.add_eos_token_id(config["eos_token_id"])
    writer.add_add_bos_token(False)
    writer.add_chat_template(document(model, "tokenizer_config.json")["chat_template"])


def main(model: str, path: str) -> None:
    config, unfinished = document(model, "config.json"), Path(f"{path}.part")
    writer = gguf.GGUFWriter(unfinished, "llama")
    add_sizes(writer, config)
    add_tokenizer(writer, model, config)
    add_weights(writer, model, config)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()
    unfinished.rename(path)


if __name__ == "__main__":
    main(*sys.argv[1:])
