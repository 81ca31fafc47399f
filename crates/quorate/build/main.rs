//! The build script: embeds the identity of the release, and links the binary statically.

mod build_id;
mod link;

fn main() -> std::io::Result<()> {
    build_id::embed()?;
    link::statically()
}
