"""Converts a BERT model to GGUF. The llama.cpp package of conda-forge has no converter."""

import json
from pathlib import Path

import gguf
from safetensors.numpy import load_file

SPECIAL = ("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]")
HEAD = {"pooler.dense": "cls", "classifier": "cls.output"}


def convert(source: Path, target: Path) -> None:
    """Writes an embedding model with mean pooling, or a reranker if the model has a classifier."""
    config = json.loads((source / "config.json").read_text())
    weights = load_file(source / "model.safetensors")
    reranks = "classifier.weight" in weights
    writer = gguf.GGUFWriter(target, "bert")
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_layer_norm_eps(config["layer_norm_eps"])
    writer.add_causal_attention(False)
    writer.add_pooling_type(gguf.PoolingType.RANK if reranks else gguf.PoolingType.MEAN)
    writer.add_token_type_count(config["type_vocab_size"])
    add_vocabulary(writer, (source / "vocab.txt").read_text("utf-8").removesuffix("\n").split("\n"))
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.BERT, config["num_hidden_layers"])
    for name, tensor in weights.items():
        layer, kind = name.removeprefix("bert.").rsplit(".", 1)
        if kind != "position_ids" and (reranks or layer not in HEAD):
            writer.add_tensor(f"{HEAD.get(layer) or names[layer]}.{kind}", tensor)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


def add_vocabulary(writer: gguf.GGUFWriter, tokens: list[str]) -> None:
    writer.add_tokenizer_model("bert")
    writer.add_token_list([spell(token) for token in tokens])
    writer.add_token_types(
        [gguf.TokenType.CONTROL if token in SPECIAL else gguf.TokenType.NORMAL for token in tokens]
    )
    writer.add_bos_token_id(tokens.index("[CLS]"))
    writer.add_eos_token_id(tokens.index("[SEP]"))
    writer.add_add_bos_token(True)
    writer.add_add_eos_token(True)
    writer.add_add_sep_token(False)


def spell(token: str) -> str:
    """WordPiece marks the pieces that continue a word, and llama.cpp those that start one."""
    if token in SPECIAL:
        return token
    return token[2:] if token.startswith("##") else "\u2581" + token
