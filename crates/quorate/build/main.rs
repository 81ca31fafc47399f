//! The build script: embeds the build ID, and selects the linker options.

mod build_id;
mod link;

fn main() -> std::io::Result<()> {
    build_id::embed()?;
    link::configure_static()?;
    link::reduce_size()
}
