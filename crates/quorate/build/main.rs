//! The build script: embeds the build ID, and links the binary statically.

mod build_id;
mod link;

fn main() -> std::io::Result<()> {
    build_id::embed()?;
    link::configure_static()
}
